package io.murmuration.spring.offline;

/** The application needs something that exists only while it runs. The message has the remedy. */
final class OfflineException extends RuntimeException {
    static final String REMEDY = " Make the @Bean method static, and let it take only properties, other parts of the"
            + " definition, and effect handlers that are beans of their own.";

    private static final long serialVersionUID = 1L;

    OfflineException(String message) {
        super(message);
    }
}
