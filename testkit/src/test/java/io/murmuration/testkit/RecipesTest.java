package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The samples of the guide's page of recipes. Those that need the command line are in {@code Contacts}. */
final class RecipesTest {
    // sample queue begins
    record Queue(long submitted) {}

    /** A job is ready while its token is 0, until it has had five attempts. */
    record Job(String work, long position, long token, int attempts) {}

    sealed interface ToQueue {
        String queue();
    }

    record Submit(String queue, String work) implements ToQueue, Command<String> {}

    record Claim(String queue, Duration lease) implements ToQueue, Command<Optional<Lease>> {}

    record Finish(String queue, String job, long token) implements ToQueue, Command<Void> {}

    record Expire(String queue, String job) implements ToQueue, Command<Void> {}

    record Lease(String job, String work, long token) {}

    static final Table<Job> JOBS = Table.of("jobs", Job.class);

    /** A null leaves a job out, so the index has only those that are ready. */
    static final Index<Job, Long> READY =
            JOBS.index("ready", job -> job.token() == 0 && job.attempts() < 5 ? job.position() : null);

    static EntityBuilder<Queue> queues() {
        return Entities.startingFrom(new Queue(0), ToQueue.class, ToQueue::queue)
                .table(JOBS)
                .index(READY)
                .rejectingOnException()
                .onRows(Submit.class, (queue, rows, submit, meta) -> {
                    if (submit.work().length() > 10_000) {
                        return Applied.rejected(queue, "A job has at most 10,000 characters.");
                    }
                    String id = meta.id().toString();
                    rows.put(JOBS, id, new Job(submit.work(), queue.submitted(), 0, 0));
                    return Applied.of(new Queue(queue.submitted() + 1), id);
                })
                .onRows(Claim.class, (queue, rows, claim, meta) -> {
                    for (var first : rows.page(READY.all().limitedTo(1)).entries()) {
                        Job job = first.value();
                        rows.put(
                                JOBS,
                                first.key(),
                                new Job(job.work(), job.position(), meta.index(), job.attempts() + 1));
                        return Applied.of(queue, Optional.of(new Lease(first.key(), job.work(), meta.index())))
                                .schedule(first.key(), claim.lease(), new Expire(claim.queue(), first.key()));
                    }
                    return Applied.of(queue, Optional.<Lease>empty());
                })
                .onRows(Expire.class, (queue, rows, expire, meta) -> {
                    rows.find(JOBS, expire.job())
                            .ifPresent(job -> rows.put(
                                    JOBS, expire.job(), new Job(job.work(), job.position(), 0, job.attempts())));
                    return Applied.of(queue);
                })
                .onRows(Finish.class, (queue, rows, finish, meta) -> {
                    if (rows.find(JOBS, finish.job())
                            .filter(job -> job.token() == finish.token() && job.token() != 0)
                            .isEmpty()) {
                        return Applied.rejected(queue, "The lease has ended.");
                    }
                    rows.delete(JOBS, finish.job());
                    return Applied.of(queue).cancel(finish.job());
                });
    }
    // sample queue ends

    @Test
    void aJobReturnsWhenItsLeaseEndsAndItsFormerWorkerCannotFinishIt() {
        Duration minute = Duration.ofMinutes(1);
        var first = StateMachineTestKit.of(queues().build())
                .given(new Submit("q", "a"), new Submit("q", "b"))
                .when(new Claim("q", minute));
        Lease lost = first.reply().orElseThrow();
        var second = first.and().passing(minute).when(new Claim("q", minute));
        Lease held = second.reply().orElseThrow();

        assertThat(List.of(lost.work(), held.work())).containsOnly("a");
        var third = second.and()
                .when(new Finish("q", lost.job(), lost.token()))
                .thenRejected("The lease has ended.")
                .and()
                .given(new Finish("q", held.job(), held.token()))
                .passing(minute)
                .when(new Claim("q", minute));
        assertThat(third.reply().orElseThrow().work()).isEqualTo("b");
        third.and().when(new Claim("q", minute)).thenReply(Optional.empty());
    }

    @Test
    void aBadJobDoesNotStopItsQueue() {
        Duration minute = Duration.ofMinutes(1);
        var kit = StateMachineTestKit.of(queues().build()).given(new Submit("q", "poison"), new Submit("q", "good"));
        kit.when(new Submit("q", "x".repeat(10_001))).thenRejected("A job has at most 10,000 characters.");
        for (int attempt = 0; attempt < 5; attempt++) {
            kit = kit.given(new Claim("q", minute)).passing(minute);
        }

        assertThat(kit.when(new Claim("q", minute)).reply().orElseThrow().work())
                .isEqualTo("good");
    }

    // sample counts begins
    record Waiting(String queue) implements Query<RowCount> {}

    record AllWaiting() implements Query<RowCount> {}

    static EntityBuilder<Queue> countedQueues() {
        return queues().answeringRows(
                        Waiting.class, Waiting::queue, (queue, rows, query) -> rows.count(READY.all(), 1_000))
                .counting(AllWaiting.class, query -> READY.all(), (count, query) -> count);
    }
    // sample counts ends

    static StateMachine<Entities<Queue>> jobs() {
        return countedQueues().build();
    }

    @Test
    void countsTheReadyJobsOfOneQueueAndOfAllShards() {
        var kit = StateMachineTestKit.of(ShardedGroup.of("jobs", jobs(), ShardSettings.ofShards(2)))
                .given(
                        new Submit("p", "a"),
                        new Submit("q", "b"),
                        new Submit("q", "c"),
                        new Submit("r", "d"),
                        new Claim("r", Duration.ofHours(1)));

        assertThat(kit.answer(new Waiting("q"))).isEqualTo(new RowCount(2, true));
        assertThat(kit.answer(new AllWaiting())).isEqualTo(new RowCount(3, true));
    }

    // sample sums begins
    record Invoice(BigDecimal amount) {}

    record Total(BigDecimal amount) {}

    /** The key of an invoice is its tenant, a slash and its number. */
    record Bill(String invoice, BigDecimal amount) implements Command<Void> {}

    record Add(String tenant, BigDecimal amount) implements Command<Void> {}

    record Billed(String tenant) implements Query<Total> {}

    static StateMachine<Entities<Invoice>> invoices() {
        var totals = Entities.startingFrom(new Total(BigDecimal.ZERO), Add.class, Add::tenant)
                .on(
                        Add.class,
                        (total, add, meta) ->
                                Applied.of(new Total(total.amount().add(add.amount()))))
                .answering(Billed.class, Billed::tenant, (total, query) -> total);
        return Entities.startingFrom(new Invoice(BigDecimal.ZERO), Bill.class, Bill::invoice)
                .partitionedAt('/')
                .kind("totals", totals)
                .calling(Add.class)
                .rejectingOnException()
                .onRows(Bill.class, (invoice, rows, bill, meta) -> {
                    String tenant = bill.invoice().split("/", 2)[0];
                    rows.call(new Add(tenant, bill.amount().subtract(invoice.amount())));
                    return Applied.of(new Invoice(bill.amount()));
                })
                .build();
    }
    // sample sums ends

    @Test
    void aTotalFollowsEachChangeOfItsInvoices() {
        StateMachineTestKit.of(invoices())
                .given(
                        new Bill("acme/1", new BigDecimal("0.10")),
                        new Bill("acme/2", new BigDecimal("9223372036854775807")))
                .given(new Bill("acme/1", new BigDecimal("0.25")), new Bill("other/1", BigDecimal.ONE))
                .whenAsked(new Billed("acme"))
                .thenAnswer(new Total(new BigDecimal("9223372036854775807.25")));
    }

    // sample recurring begins
    record Report(LocalTime time, ZoneId zone, Optional<LocalDate> next) {}

    sealed interface ToReport {
        String report();
    }

    record Daily(String report, LocalTime time, ZoneId zone) implements ToReport, Command<Void> {}

    record Run(String report, LocalDate day) implements ToReport, Command<Void> {}

    record Render(String report, LocalDate day) {}

    static StateMachine<Entities<Report>> reports() {
        return Entities.startingFrom(
                        new Report(LocalTime.MIDNIGHT, ZoneOffset.UTC, Optional.empty()),
                        ToReport.class,
                        ToReport::report)
                .emitting(Render.class)
                .rejectingOnException()
                .on(Daily.class, (old, daily, meta) -> {
                    LocalDateTime now = LocalDateTime.ofInstant(meta.clock(), daily.zone());
                    LocalDate first =
                            now.toLocalDate().plusDays(now.toLocalTime().isBefore(daily.time()) ? 0 : 1);
                    return runOn(old.next().orElse(first), daily.report(), daily.time(), daily.zone());
                })
                .on(
                        Run.class,
                        (report, run, meta) -> runOn(run.day().plusDays(1), run.report(), report.time(), report.zone())
                                .emit(run.report(), new Render(run.report(), run.day())))
                .build();
    }

    static Applied<Report, Void> runOn(LocalDate day, String name, LocalTime time, ZoneId zone) {
        return Applied.of(new Report(time, zone, Optional.of(day)))
                .scheduleAt("run", ZonedDateTime.of(day, time, zone).toInstant(), new Run(name, day));
    }
    // sample recurring ends

    @Test
    void aDailyJobKeepsItsLocalTimeAndCatchesUpAfterAnOutage() {
        // Summer time begins on 29 March.
        Duration march27 = Duration.between(StateMachineTestKit.START, Instant.parse("2020-03-27T12:00:00Z"));
        var kit = StateMachineTestKit.of(reports())
                .at(march27)
                .given(new Daily("sales", LocalTime.of(9, 0), ZoneId.of("Europe/Paris")));

        assertThat(kit.timers()).extracting(PendingTimer::remaining).containsExactly(Duration.ofHours(20));
        assertThat(kit.passing(Duration.ofHours(20)).timers())
                .extracting(PendingTimer::remaining)
                .containsExactly(Duration.ofHours(23));
        assertThat(kit.at(march27.plusDays(3)).effects())
                .extracting(effect -> ((Render) effect.value()).day().getDayOfMonth())
                .containsExactly(28, 29, 30);
    }

    @Test
    void sendingDailyAgainNeitherSkipsNorRepeatsARun() {
        Daily daily = new Daily("sales", LocalTime.of(23, 0), ZoneOffset.UTC);
        var kit = StateMachineTestKit.of(reports());
        for (int day = 0; day < 3; day++) {
            kit = kit.passing(Duration.ofHours(12)).given(daily).passing(Duration.ofHours(12));
        }

        assertThat(kit.effects())
                .extracting(effect -> ((Render) effect.value()).day().getDayOfMonth())
                .containsExactly(1, 2, 3);
    }

    // sample retention begins
    record Ticket(String text, boolean closed) {}

    sealed interface ToTicket {
        String ticket();
    }

    record Open(String ticket, String text) implements ToTicket, Command<Void> {}

    record Close(String ticket) implements ToTicket, Command<Void> {}

    record Erase(String ticket) implements ToTicket, Command<Void> {}

    static StateMachine<Entities<Ticket>> tickets() {
        return Entities.startingFrom(new Ticket("", true), ToTicket.class, ToTicket::ticket)
                .rejectingOnException()
                .on(
                        Open.class,
                        (ticket, open, meta) ->
                                Applied.of(new Ticket(open.text(), false)).cancel("erase"))
                .on(
                        Close.class,
                        (ticket, close, meta) -> Applied.of(new Ticket(ticket.text(), true))
                                .schedule("erase", Duration.ofDays(90), new Erase(close.ticket())))
                .on(Erase.class, (ticket, erase, meta) -> Applied.of(ticket).delete())
                .build();
    }
    // sample retention ends

    @Test
    void aClosedTicketIsErasedAfterItsRetentionButNotByAWrongClock() {
        var kit = StateMachineTestKit.of(tickets())
                .given(new Open("a", "x"), new Close("a"), new Open("b", "y"), new Close("b"), new Open("b", "again"));

        assertThat(keysIn(kit.at(Duration.ofDays(365)))).containsExactly("a", "b");
        assertThat(keysIn(kit.passing(Duration.ofDays(90)))).containsExactly("b");
    }

    private static List<String> keysIn(StateMachineTestKit<Entities<Ticket>> kit) {
        return kit.state().page(KeyRange.all()).entries().stream()
                .map(Page.Entry::key)
                .toList();
    }
}
