package io.murmuration.compatibility.life;

/** The service has answered, but not as the model does. A later answer cannot make up for that. */
final class WrongAnswer extends RuntimeException {
    private static final long serialVersionUID = 1;

    private WrongAnswer(String message) {
        super(message);
    }

    static void unlessEqual(Node node, Object request, Object answer, Object expected) {
        if (!answer.equals(expected)) {
            throw new WrongAnswer(
                    request + " on " + node.name + " gives " + answer + ", but the model has " + expected);
        }
    }
}
