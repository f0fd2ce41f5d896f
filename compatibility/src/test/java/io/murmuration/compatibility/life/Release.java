package io.murmuration.compatibility.life;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** All that distinguishes one release of the shop from another. Change it only inside {@link #with}. */
public final class Release {
    static final String FILE = "release.json";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The name of a table or kind. */
    public record Name(String current, String stored) {
        static Name of(String name) {
            return new Name(name, name);
        }

        public boolean hasAlias() {
            return !current.equals(stored);
        }

        Name formerly(String former) {
            return new Name(current, former);
        }
    }

    /** An index of the orders. A version of 0 is not declared. */
    public record MailIndex(String name, int function, int addedIn, int removedIn) {
        /** The value is too long for a mail that equals the index's name, so a row can block this index alone. */
        public String valueOf(String mail) {
            return mail.equals(name) ? mail.repeat(500) : function + mail;
        }
    }

    public int shards = 2;
    public int replicas;
    public int version;
    /** Whether the shop has tenants with gift cards. It is the same throughout a life. */
    public boolean partitioned;
    /** Changes a fold regardless of the machine version. */
    public int surcharge;
    /** That fold also adds a random number of cents, up to this one. */
    public int jitter;
    /** Whether it reaches the same result with other calls. */
    public boolean roundabout;
    /** The order for which it throws. */
    public String failingOrder = "";
    /** The order whose timer and answer have a fold that throws. */
    public String stuckOrder = "";
    /** The machine versions that have an upgrade command. */
    public List<Integer> repairs = new ArrayList<>();

    public boolean newestFirst;
    public boolean productsFirst;
    /** The number in the names of the projections. */
    public int projections;

    public Name orders = Name.of("orders");
    public Name products = Name.of("products");
    public SortedMap<Integer, Name> notes = new TreeMap<>(Map.of(0, Name.of("notes0")));
    public SortedMap<Integer, Name> vouchers = new TreeMap<>(Map.of(0, Name.of("vouchers0")));
    public List<String> droppedTables = new ArrayList<>();
    public List<String> droppedKinds = new ArrayList<>();
    public List<MailIndex> indices = new ArrayList<>(List.of(new MailIndex("mail0", 0, 0, 0)));

    /** How often the package was renamed. */
    public int moves;

    public boolean packageAlias = true;
    /** How often the price's class, its amount and its constant were renamed. */
    public int renames;

    public int tags;
    public int currencies;
    public boolean wide;
    /** The form of the price's class. Unless a migration was forgotten, it equals the next field. */
    public int form = 1;

    public int migratesTo = 1;
    public int readsUpTo = 1;
    /** The machine versions from which customers are stored as another record. */
    public List<Integer> structures = new ArrayList<>();

    /** Reads the release that {@link Builds#toolOptions} has put on a class path. */
    public static Release read(ClassLoader loader) {
        try (InputStream in = loader.getResourceAsStream(FILE)) {
            return JSON.readValue(in, Release.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Release with(Consumer<Release> edit) {
        Release copy = JSON.convertValue(JSON.valueToTree(this), Release.class);
        edit.accept(copy);
        return copy;
    }

    String report() {
        return "report" + projections;
    }

    String history() {
        return "history" + projections;
    }

    List<MailIndex> liveIndices() {
        return indices.stream().filter(index -> index.removedIn() == 0).toList();
    }

    /** Whether its fold can add this to the fee of the machine version. */
    boolean mayAdd(int cents) {
        return cents >= surcharge && cents <= surcharge + jitter;
    }

    void migrateTo(int next) {
        form = next;
        migratesTo = next;
        readsUpTo = next;
    }

    @Override
    public String toString() {
        return JSON.valueToTree(this).toString();
    }
}
