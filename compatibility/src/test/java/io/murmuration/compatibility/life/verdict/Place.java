package io.murmuration.compatibility.life.verdict;

/** Where an application keeps the type that is edited. */
enum Place {
    ENTITY,
    ROW,
    COMMAND,
    /** A reply, which an idempotency key keeps. */
    REPLY,
    /** The command of a timer, which schedules itself again every second. */
    TIMER,
    /** An effect that stays pending, so that each new leader delivers it. */
    EFFECT,
    EVENT,
    /** A command from whose value the entity's key is computed, and a distant timer with that command. */
    KEY,
    /** The initial entity. Each command chooses its value, so no entity is stored. */
    INITIAL,
    /** A row with an index on its value. */
    INDEX;

    boolean isCommand() {
        return isSentByCallers() || this == TIMER;
    }

    boolean isSentByCallers() {
        return this == COMMAND || this == KEY;
    }
}
