package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.FlomClient;
import io.flomd.server.TestServer;
import io.flomd.spring.TransactionProgram.Call;
import io.flomd.spring.TransactionProgram.Methods;
import io.flomd.spring.TransactionProgram.Step;
import io.flomd.testing.Seeds;
import java.lang.invoke.MethodHandles;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.SuperMethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Runs random programs of locked and transactional method calls against a real server and database.
 * {@code -Dfault=WAIT_FOR_ITSELF} restricts the check to that one {@link TransactionRun.Fault}.
 */
class RandomTransactionsTest {
    private static final int PROGRAMS = 300;

    private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:random-transactions", "", "");
    private final JdbcTemplate database = new JdbcTemplate(pool);
    private TransactionRun run;
    private long commits;
    private long commitsRefused;

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Transactions {}

    /** A transaction manager that reports which rows another connection sees right after each commit. */
    private final class Manager extends DataSourceTransactionManager {
        private static final long serialVersionUID = 1L;

        private final transient JdbcTemplate observer;

        Manager(DataSource source, Connection other) {
            super(source);
            observer = new JdbcTemplate(new SingleConnectionDataSource(other, true));
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            super.doCommit(status);
            run.onCommitted(observer.queryForList("select id from writes", Integer.class));
        }
    }

    @Test
    void transactionCommitsOnlyWhileItsLockIsHeld() throws SQLException {
        try (TestServer server = new TestServer(Instance.LEASES);
                Connection other = pool.getConnection()) {
            database.execute("create table writes(id int)");
            ApplicationContextRunner runner = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
                    .withConfiguration(Starter.configurations())
                    .withUserConfiguration(Transactions.class)
                    .withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort())
                    .withBean(PlatformTransactionManager.class, () -> new Manager(pool, other))
                    .withBean("null", Methods.class);
            for (Propagation propagation : Propagation.values()) {
                runner = runner.withBean(propagation.name(), methodsWith(propagation));
            }
            runner.run(context ->
                    Seeds.checkLists(PROGRAMS, TransactionProgram::generate, steps -> check(steps, server, context)));
        } finally {
            pool.dispose();
        }
        System.out.printf(
                "%d programs: %d writes committed under locks, %d exceptions for losses with open writes%n",
                Seeds.runs(PROGRAMS), commits, commitsRefused);
        if (Seeds.runs(PROGRAMS) >= PROGRAMS / 4) {
            assertThat(commits).isPositive();
            assertThat(commitsRefused).isPositive();
        }
    }

    private void check(List<Step> steps, TestServer server, ApplicationContext context) {
        run = new TransactionRun(server, context.getBean(FlomClient.class), database, call -> bean(context, call));
        run.run(steps);
        server.applied.clear();
        server.seen.clear();
        commits += run.commits;
        commitsRefused += run.commitsRefused;
        Map<TransactionRun.Fault, String> faults = run.faults;
        String only = System.getProperty("fault");
        if (only != null) {
            faults.keySet().retainAll(List.of(TransactionRun.Fault.valueOf(only)));
        }
        assertThat(faults).isEmpty();
    }

    private static Methods bean(ApplicationContext context, Call call) {
        return context.getBean(String.valueOf(call.propagation()), Methods.class);
    }

    /** Returns a subclass that overrides each method, and makes it transactional. */
    private static Class<? extends Methods> methodsWith(Propagation propagation) {
        return new ByteBuddy()
                .subclass(Methods.class)
                .method(ElementMatchers.isDeclaredBy(Methods.class))
                .intercept(SuperMethodCall.INSTANCE)
                .annotateMethod(AnnotationDescription.Builder.ofType(Transactional.class)
                        .define("propagation", propagation)
                        .build())
                .make()
                .load(Methods.class.getClassLoader(), ClassLoadingStrategy.UsingLookup.of(MethodHandles.lookup()))
                .getLoaded();
    }
}
