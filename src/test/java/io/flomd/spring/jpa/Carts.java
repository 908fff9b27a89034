package io.flomd.spring.jpa;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;
import org.springframework.jdbc.core.JdbcTemplate;

/** Entities with the usual mappings, and their initial rows. */
final class Carts {
    /** The tables, each before those to which it refers. */
    static final List<String> TABLES =
            List.of("line", "cart_tags", "cart_steps", "cart", "account_roles", "account", "coupon");

    private Carts() {}

    /** Stores two of each entity, and two lines for each cart. */
    static void reset(JdbcTemplate database) {
        TABLES.forEach(table -> database.execute("delete from " + table));
        database.execute("""
                insert into account(id, version, balance) values (1, 0, 100), (2, 0, 100);
                insert into coupon(id, uses) values (1, 0), (2, 0);
                insert into cart(id, total, stamp, city, zip, preferences, account_id)
                  values (1, 0, 0, 'a', 1, 'dark', 1), (2, 0, 0, 'a', 1, 'dark', 2);
                insert into line(id, version, quantity, cart_id) values (1, 0, 1, 1), (2, 0, 1, 1), (3, 0, 1, 2), (4, 0, 1, 2);
                insert into cart_tags(cart_id, tags) values (1, 'old');
                alter table line alter column id restart with 100""");
    }

    @Entity(name = "account")
    static class Account {
        @Id
        long id;

        @Version
        int version;

        int balance;

        @Convert(converter = AsText.class)
        Preferences preferences;

        @ElementCollection
        Set<String> roles = new HashSet<>();
    }

    @Entity(name = "cart")
    @DynamicUpdate
    static class Cart {
        @Id
        long id;

        int total;

        /** Only the other user writes this column. */
        int stamp;

        @Embedded
        Address address;

        @Convert(converter = AsText.class)
        Preferences preferences;

        @ManyToOne(cascade = {CascadeType.REFRESH, CascadeType.DETACH})
        Account account;

        @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true)
        @OrderBy("id")
        List<Line> lines = new ArrayList<>();

        @ElementCollection
        Set<String> tags = new HashSet<>();

        @ElementCollection
        @OrderColumn
        List<String> steps = new ArrayList<>();

        transient int totalAtLoad;
        transient Runnable duringFlush = () -> {};

        @PostLoad
        void onLoad() {
            totalAtLoad = total;
        }

        @PreUpdate
        void onFlush() {
            duringFlush.run();
        }
    }

    @Entity(name = "line")
    static class Line {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @Version
        int version;

        int quantity;
        Instant created = Instant.ofEpochSecond(1, 123_456_789);

        @ManyToOne
        Cart cart;

        static Line of(Cart cart) {
            Line line = new Line();
            line.cart = cart;
            return line;
        }
    }

    /** An entity with optimistic locking but without a version. */
    @Entity(name = "coupon")
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.DIRTY)
    static class Coupon {
        @Id
        long id;

        int uses;
    }

    @Embeddable
    static class Address {
        String city;
        Integer zip;
    }

    /** A mutable value without {@code equals}, which Hibernate writes at every flush. */
    static class Preferences {
        String theme;

        Preferences(String theme) {
            this.theme = theme;
        }
    }

    public static class AsText implements AttributeConverter<Preferences, String> {
        @Override
        public String convertToDatabaseColumn(Preferences preferences) {
            return preferences == null ? null : preferences.theme;
        }

        @Override
        public Preferences convertToEntityAttribute(String text) {
            return text == null ? null : new Preferences(text);
        }
    }
}
