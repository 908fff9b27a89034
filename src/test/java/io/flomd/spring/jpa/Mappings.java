package io.flomd.spring.jpa;

import io.flomd.spring.jpa.Carts.Address;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.SecondaryTable;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.ListIndexBase;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.Parent;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.type.SqlTypes;

/** Entities with the less common mappings. */
final class Mappings {
    private Mappings() {}

    /** An entity that can set all its attributes from a number, and print them. */
    interface Sample {
        void fill(int number, Target target, EntityManager entities);

        List<Object> show();
    }

    @MappedSuperclass
    abstract static class Base<K extends Serializable> {
        @Id
        @GeneratedValue
        K id;

        @Override
        public String toString() {
            return "#" + id;
        }
    }

    @Entity(name = "target")
    static class Target extends Base<Long> {
        @Column(unique = true)
        String code = UUID.randomUUID().toString();

        @ManyToOne(fetch = FetchType.LAZY)
        Inverses parent;

        @OneToOne(fetch = FetchType.LAZY)
        Inverses partner;

        @ManyToMany
        Set<Inverses> groups = new HashSet<>();
    }

    public static class Document {
        public int pages;
    }

    @Entity(name = "basics")
    @SecondaryTable(name = "more_basics")
    static class Basics extends Base<Long> implements Sample {
        @Column(name = "position")
        int order;

        @Column(table = "more_basics")
        String type;

        @Enumerated(EnumType.STRING)
        Thread.State state;

        @Lob
        String text;

        @JdbcTypeCode(SqlTypes.JSON)
        Document document = new Document();

        @Formula("position * 2")
        int twice;

        byte[] bytes;
        List<String> words;
        BigDecimal amount;
        ZonedDateTime moment;

        @Override
        public void fill(int number, Target target, EntityManager entities) {
            order = number;
            type = target.code;
            state = number == 1 ? Thread.State.NEW : Thread.State.BLOCKED;
            text = target.code;
            document.pages = number;
            twice = 2 * number;
            bytes = new byte[number];
            words = List.of(target.code);
            amount = BigDecimal.valueOf(number);
            moment = Instant.ofEpochSecond(number, 1).atZone(ZoneId.of("Europe/Rome"));
        }

        @Override
        public List<Object> show() {
            return List.of(
                    order,
                    type,
                    state,
                    text,
                    document.pages,
                    twice,
                    bytes.length,
                    words,
                    amount.intValue(),
                    moment.toEpochSecond());
        }
    }

    @Entity(name = "links")
    static class Links extends Base<Long> implements Sample {
        @ManyToOne(fetch = FetchType.LAZY)
        Target lazy;

        @ManyToOne
        @JoinColumn(referencedColumnName = "code")
        Target byCode;

        @ManyToOne
        @JoinTable(name = "link_table")
        Target byTable;

        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Target lenient;

        @OneToOne
        Target single;

        @ManyToOne
        Target absent;

        @ManyToOne
        @JoinTable(name = "empty_table")
        Target absentByTable;

        @ManyToOne
        Erasable erasable;

        @ManyToOne
        Keyed keyed;

        @ManyToOne
        Paired paired;

        @Any
        @AnyKeyJavaClass(Long.class)
        @AnyDiscriminatorValue(discriminator = "t", entity = Target.class)
        @Column(name = "any_type")
        @JoinColumn(name = "any_id")
        Object anything;

        @Override
        public void fill(int number, Target target, EntityManager entities) {
            lazy = target;
            byCode = target;
            byTable = target;
            lenient = target;
            single = target;
            anything = target;
            keyed = new Keyed();
            paired = new Paired();
            for (Sample sample : List.of(keyed, paired)) {
                sample.fill(number, target, entities);
                entities.persist(sample);
            }
        }

        @Override
        public List<Object> show() {
            return Arrays.asList(
                    lazy,
                    byCode,
                    byTable,
                    lenient,
                    single,
                    absent,
                    absentByTable,
                    anything,
                    keyed.show(),
                    paired.show());
        }
    }

    @Embeddable
    record Point(long x, int y) implements Serializable {}

    @Embeddable
    static class Box {
        int width;

        @ElementCollection
        Set<Integer> marks = new HashSet<>();
    }

    @Embeddable
    static class Label {
        @Embedded
        Point point;

        @ManyToOne(fetch = FetchType.LAZY)
        Target author;
    }

    @Embeddable
    static class Note {
        @Parent
        Embeddings owner;

        Integer stars;

        Embeddings getOwner() {
            return owner;
        }

        void setOwner(Embeddings owner) {
            this.owner = owner;
        }
    }

    @Entity(name = "embeddings")
    static class Embeddings extends Base<Long> implements Sample {
        @Embedded
        Box box = new Box();

        @Embedded
        Label label = new Label();

        @Embedded
        Note note = new Note();

        @Embedded
        Address empty = new Address();

        @Override
        public void fill(int number, Target target, EntityManager entities) {
            box.width = number;
            box.marks.add(number);
            label.point = new Point(number, number);
            label.author = target;
            note.stars = number;
            note.owner = this;
        }

        @Override
        public List<Object> show() {
            return Arrays.asList(box.width, box.marks, label.point, label.author, note.stars, note.owner);
        }
    }

    @Entity(name = "child")
    static class Child extends Base<Long> {}

    @Entity(name = "containers")
    static class Containers extends Base<Long> implements Sample {
        @ElementCollection
        List<Point> points = new ArrayList<>();

        @ElementCollection
        @OrderColumn
        @ListIndexBase(1)
        List<Integer> ordered = new ArrayList<>();

        @ElementCollection
        SortedSet<Integer> sorted = new TreeSet<>();

        @ElementCollection
        Map<String, Integer> byText = new HashMap<>();

        @ElementCollection
        Map<Target, Integer> byEntity = new HashMap<>();

        @ElementCollection
        Map<Point, Integer> byPoint = new HashMap<>();

        @ManyToMany
        Map<Integer, Target> targets = new HashMap<>();

        @OneToMany(cascade = CascadeType.ALL)
        @JoinColumn(nullable = false)
        @OrderColumn
        List<Child> children = new ArrayList<>();

        @Override
        public void fill(int number, Target target, EntityManager entities) {
            points.add(new Point(1, 1));
            ordered.add(0, number);
            sorted.add(number);
            byText.put("key", number);
            byEntity.clear();
            byEntity.put(target, number);
            byPoint.put(new Point(1, 1), number);
            targets.put(1, target);
            children.add(new Child());
        }

        @Override
        public List<Object> show() {
            return List.of(points, ordered, sorted, byText, byEntity, byPoint, targets, children);
        }
    }

    @Entity(name = "inverses")
    static class Inverses extends Base<Long> implements Sample {
        @OneToMany(mappedBy = "parent")
        Set<Target> children = new HashSet<>();

        @ManyToMany(mappedBy = "groups")
        Set<Target> members = new HashSet<>();

        @OneToOne(mappedBy = "partner")
        Target partner;

        @Override
        public void fill(int number, Target target, EntityManager entities) {
            target.parent = this;
            children.add(target);
            target.groups.add(this);
            members.add(target);
            if (number > 1) {
                target.partner = this;
                partner = target;
            }
        }

        @Override
        public List<Object> show() {
            return Arrays.asList(children.size(), members.size(), partner);
        }
    }

    @MappedSuperclass
    abstract static class Counter implements Sample {
        int amount;

        @ElementCollection
        Set<Integer> history = new HashSet<>();

        @Override
        public void fill(int number, Target target, EntityManager entities) {
            if (amount == 0) {
                identify(target);
            }
            amount = number;
            history.add(number);
        }

        void identify(Target target) {}

        @Override
        public List<Object> show() {
            return List.of(amount, history);
        }
    }

    @Entity(name = "keyed")
    static class Keyed extends Counter {
        @EmbeddedId
        Point point;

        @Override
        void identify(Target target) {
            point = new Point(target.id, 1);
        }
    }

    static class Pair implements Serializable {
        private static final long serialVersionUID = 1L;

        Long target;
        int part;

        @Override
        public boolean equals(Object other) {
            return other instanceof Pair pair && Objects.equals(target, pair.target) && part == pair.part;
        }

        @Override
        public int hashCode() {
            return Objects.hash(target, part);
        }
    }

    @Entity(name = "paired")
    @IdClass(Pair.class)
    static class Paired extends Counter {
        @Id
        @ManyToOne
        Target target;

        @Id
        int part;

        @Override
        void identify(Target target) {
            this.target = target;
        }
    }

    @Entity(name = "derived")
    static class Derived extends Counter {
        @Id
        Long id;

        @MapsId
        @OneToOne(fetch = FetchType.LAZY)
        Target target;

        @Override
        void identify(Target target) {
            this.target = target;
        }
    }

    @Entity(name = "dependent")
    static class Dependent extends Counter implements Serializable {
        private static final long serialVersionUID = 1L;

        @Id
        @OneToOne
        Target target;

        @Override
        void identify(Target target) {
            this.target = target;
        }
    }

    @Entity(name = "general")
    @Inheritance(strategy = InheritanceType.JOINED)
    @FilterDef(name = "none")
    @Filter(name = "none", condition = "1 = 0")
    static class General extends Counter {
        @Id
        @GeneratedValue
        Long id;
    }

    @Entity(name = "special")
    static class Special extends General {
        int extra;
    }

    @Entity(name = "erasable")
    @SoftDelete
    static class Erasable extends Counter {
        @Id
        @GeneratedValue
        Long id;
    }
}
