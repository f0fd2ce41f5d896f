package io.murmuration.actor.driver;

/**
 * Keeps one line for a replica across restarts, in which it notes its last clean scan. Any line may be lost, torn or
 * out of date, which costs no more than a scan. Both methods may block, and neither fails.
 */
public interface ScanNotes {
    /** Keeps nothing, so that every start scans. */
    ScanNotes NONE = new ScanNotes() {
        @Override
        public String read() {
            return "";
        }

        @Override
        public void write(String note) {}
    };

    /** The line, or an empty text. */
    String read();

    void write(String note);
}
