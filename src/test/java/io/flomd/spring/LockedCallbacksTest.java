package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PostConstruct;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

/** Checks that an application does not start if {@link Locked} would protect nothing. */
class LockedCallbacksTest {
    static class Annotated {
        @PostConstruct
        @Locked("/seed")
        public void seed() {
            throw new IllegalStateException("it ran without the lock");
        }
    }

    static class Initializing implements InitializingBean {
        @Override
        @Locked("/seed")
        public void afterPropertiesSet() {
            throw new IllegalStateException("it ran without the lock");
        }
    }

    static class Runner {
        @Bean
        @Locked("/seed")
        public CommandLineRunner seed() {
            return args -> {};
        }
    }

    static class Seeder {
        @Locked("/seed")
        public void seed() {
            throw new IllegalStateException("it ran without the lock");
        }
    }

    static class Named {
        @Bean(initMethod = "seed")
        Seeder seeder() {
            return new Seeder();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Annotated.class, Initializing.class, Runner.class, Named.class})
    void refusesToStart(Class<?> bean) {
        new ApplicationContextRunner()
                .withConfiguration(Starter.configurations())
                .withUserConfiguration(bean)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("@Locked on public"));
    }
}
