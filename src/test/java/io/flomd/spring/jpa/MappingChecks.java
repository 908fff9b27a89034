package io.flomd.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flomd.spring.jpa.Mappings.Sample;
import io.flomd.spring.jpa.Mappings.Target;
import jakarta.persistence.Entity;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeanUtils;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks that the comparison neither misses nor invents a change, however an entity is mapped. */
class MappingChecks {
    private final JpaApplication app = new JpaApplication(Map.of());

    @AfterEach
    void stop() {
        app.close();
    }

    static Stream<Class<?>> samples() {
        return Arrays.stream(Mappings.class.getDeclaredClasses())
                .filter(type -> Sample.class.isAssignableFrom(type) && type.isAnnotationPresent(Entity.class));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void ownWritesAreNoConflict(Class<? extends Sample> type) {
        app.inView(() -> {
            Sample sample = BeanUtils.instantiateClass(type);
            for (int number : List.of(1, 2)) {
                app.inTransaction(() -> {
                    fill(sample, number);
                    assertUnchangedByLock(sample);
                    app.entities.flush();
                    assertUnchangedByLock(sample);
                });
                assertUnchangedByLock(sample);
            }
        });
        assertThat(app.warnings()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("samples")
    void lockedMethodSeesChangesOfOthersAndWritesNothingBack(Class<? extends Sample> type) {
        Object id = create(type);
        app.inTransaction(() -> {
            Sample sample = read(type, id);
            String before = sample.show().toString();
            String after = changeElsewhere(type, id);
            assertThat(app.locked(() -> sample.show().toString()))
                    .isEqualTo(after)
                    .isNotEqualTo(before);
            // Hibernate writes a JSON value without equals() at every flush.
            assertThat(app.statementsOf(app.entities::flush))
                    .isLessThanOrEqualTo(type == Mappings.Basics.class ? 1 : 0);
        });
        assertThat(app.warnings()).isEmpty();
    }

    @Test
    void rowThatAFilterHidesIsNotTakenForDeleted() {
        Object id = create(Mappings.General.class);
        app.inTransaction(() -> {
            app.entities.unwrap(Session.class).enableFilter("none");
            Mappings.General hidden = app.entities.find(Mappings.General.class, id);
            changeElsewhere(Mappings.General.class, id);
            assertThat(app.<Integer>locked(() -> hidden.amount)).isEqualTo(2);
        });
        assertThat(app.warnings()).singleElement().asString().contains("a filter hides");
    }

    @Test
    void softDeletionIsAConflict() {
        Object id = create(Mappings.Erasable.class);
        app.inTransaction(() -> {
            app.entities.find(Mappings.Erasable.class, id);
            app.other.update("update erasable set deleted = true where id = ?", id);
            assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(app::lock);
        });
    }

    @Test
    void keepsReferenceToEntityThatNoQueryFinds() {
        Object erasable = create(Mappings.Erasable.class);
        Object id = create(Mappings.Links.class);
        app.other.update("update links set erasable_id = ? where id = ?", erasable, id);
        app.inTransaction(() -> {
            Mappings.Links links = app.entities.find(Mappings.Links.class, id);
            app.entities.detach(links.erasable);
            app.other.update("update erasable set deleted = true where id = ?", erasable);
            assertThat(app.locked(() -> links.erasable)).isNotNull();
        });
    }

    /** Uses a query, because find() would adopt an ID that is itself an instance of the entity. */
    private Sample read(Class<? extends Sample> type, Object id) {
        return app.entities
                .createQuery("from " + type.getName() + " o where id(o) = :id", type)
                .setParameter("id", id)
                .getSingleResult();
    }

    private void assertUnchangedByLock(Sample sample) {
        String before = sample.show().toString();
        assertThat(app.locked(() -> sample.show().toString())).isEqualTo(before);
    }

    private Object create(Class<? extends Sample> type) {
        return new TransactionTemplate(app.jpa).execute(status -> {
            Sample sample = BeanUtils.instantiateClass(type);
            fill(sample, 1);
            return app.entities.unwrap(Session.class).getIdentifier(sample);
        });
    }

    private String changeElsewhere(Class<? extends Sample> type, Object id) {
        return CompletableFuture.supplyAsync(() -> new TransactionTemplate(app.jpa).execute(status -> {
                    Sample sample = read(type, id);
                    fill(sample, 2);
                    return sample.show().toString();
                }))
                .join();
    }

    private void fill(Sample sample, int number) {
        Target target = new Target();
        app.entities.persist(target);
        sample.fill(number, target, app.entities);
        app.entities.persist(sample);
    }
}
