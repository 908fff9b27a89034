package io.flomd.spring.jpa;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.flomd.spring.FlomClientAutoConfiguration;
import io.flomd.spring.FlomLocksAutoConfiguration;
import io.flomd.spring.Locked;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.h2.jdbcx.JdbcConnectionPool;
import org.hibernate.SessionFactory;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with the starter and Hibernate. All instances share one database in memory. */
final class JpaApplication implements AutoCloseable {
    private static final String URL = "jdbc:h2:mem:jpa;DB_CLOSE_DELAY=-1";
    private static final ListAppender<ILoggingEvent> LOG = recordLog();
    private static final EntityManagerFactory FACTORY = createFactory();

    /** Another user's connection, which does not wait for row locks. */
    final JdbcTemplate other = new JdbcTemplate(new SingleConnectionDataSource(URL + ";LOCK_TIMEOUT=1", "", "", true));

    final EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(FACTORY);
    final JpaTransactionManager jpa = new JpaTransactionManager(FACTORY);
    final JdbcTransactionManager jdbc = new JdbcTransactionManager(JdbcConnectionPool.create(URL, "", ""));
    final Locks locks;
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private int calls;

    static class Locks {
        @Locked("/jpa/#{#name}")
        public <T> T call(Object name, Supplier<T> work) {
            return work.get();
        }

        @Locked(value = "/jpa/#{#name}", jpaRefresh = "${own-mode:off}")
        public <T> T callWithOwnMode(Object name, Supplier<T> work) {
            return work.get();
        }

        @Locked(value = "/jpa/brief", holdFor = "3s")
        public void brief() {}
    }

    JpaApplication(Map<String, Object> properties) {
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(FlomClientAutoConfiguration.class, FlomLocksAutoConfiguration.class, Locks.class);
        context.registerBean(JpaTransactionManager.class, () -> jpa);
        context.registerBean(JdbcTransactionManager.class, () -> jdbc);
        context.refresh();
        locks = context.getBean(Locks.class);
        Carts.reset(other);
        LOG.list.clear();
    }

    private static ListAppender<ILoggingEvent> recordLog() {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger starter = (Logger) LoggerFactory.getLogger("io.flomd");
        starter.setLevel(Level.WARN);
        starter.setAdditive(false);
        starter.addAppender(log);
        return log;
    }

    private static EntityManagerFactory createFactory() {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(JdbcConnectionPool.create(URL, "", ""));
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setPackagesToScan(Carts.class.getPackageName());
        factory.setJpaPropertyMap(Map.of(
                "hibernate.hbm2ddl.auto", "create-only",
                "hibernate.hbm2ddl.halt_on_error", "true",
                "hibernate.generate_statistics", "true"));
        factory.afterPropertiesSet();
        return factory.getObject();
    }

    /** Runs the work under a lock that the thread does not hold yet. */
    <T> T locked(Supplier<T> work) {
        return locks.call("call" + calls++, work);
    }

    void lock() {
        locked(() -> null);
    }

    void inTransaction(Runnable work) {
        new TransactionTemplate(jpa).executeWithoutResult(status -> work.run());
    }

    /** Runs the work with an entity manager that outlives transactions, as open-in-view does. */
    void inView(Runnable work) {
        try (EntityManager manager = FACTORY.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(FACTORY, new EntityManagerHolder(manager));
            work.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(FACTORY);
        }
    }

    /** Returns the number of SQL statements that the work sends. */
    long statementsOf(Runnable work) {
        FACTORY.unwrap(SessionFactory.class).getStatistics().clear();
        work.run();
        return FACTORY.unwrap(SessionFactory.class).getStatistics().getPrepareStatementCount();
    }

    String stored(String query) {
        return String.join(",", other.queryForList(query, String.class));
    }

    List<String> warnings() {
        return LOG.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Override
    public void close() {
        context.close();
    }
}
