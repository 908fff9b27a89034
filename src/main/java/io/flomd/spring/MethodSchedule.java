package io.flomd.spring;

import io.flomd.client.JobLocks;
import io.flomd.client.OncePer;
import java.lang.reflect.Method;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/**
 * Reads the value of {@link Locked#oncePer} together with the method's {@link Scheduled} annotations.
 *
 * @param resolver replaces the placeholders in an attribute
 */
record MethodSchedule(Method method, UnaryOperator<String> resolver) {
    /** Spring does not reveal the fields of its macros. */
    private static final Map<String, String> MACROS = Map.of(
            "@yearly", "0 0 0 1 1 *",
            "@annually", "0 0 0 1 1 *",
            "@monthly", "0 0 0 1 * *",
            "@weekly", "0 0 0 * * 0",
            "@daily", "0 0 0 * * *",
            "@midnight", "0 0 0 * * *",
            "@hourly", "0 0 * * * *");

    /**
     * Returns null if the period is a schedule that is turned off.
     *
     * @throws IllegalArgumentException if the period is invalid, or does not fit the annotations
     */
    @Nullable
    OncePer read(String period) {
        List<String> zones = valuesOf(Scheduled::zone);
        if (zones.size() > 1) {
            throw new IllegalArgumentException(
                    "oncePer needs one calendar, but the method is scheduled in the zones " + zones);
        }
        ZoneId zone = zones.isEmpty() || zones.get(0).isEmpty()
                ? null
                : StringUtils.parseTimeZoneString(zones.get(0)).toZoneId();
        if (period.equals(Locked.SCHEDULE)) {
            return ownSchedule(zone == null ? ZoneId.systemDefault() : zone);
        } else if (StringUtils.tokenizeToStringArray(period, " ").length == 6) {
            throw new IllegalArgumentException(
                    "oncePer is '" + period + "'; for the six fields of Spring, write oncePer = \"" + Locked.SCHEDULE
                            + "\", which uses the method's @Scheduled(cron)");
        }
        return zone == null ? OncePer.period(period) : OncePer.period(period).inZone(zone);
    }

    private @Nullable OncePer ownSchedule(ZoneId zone) {
        List<String> expressions = valuesOf(Scheduled::cron);
        if (expressions.size() != 1 || expressions.get(0).isEmpty()) {
            throw new IllegalArgumentException("oncePer = \"" + Locked.SCHEDULE
                    + "\" needs exactly one @Scheduled(cron) on the method, but its expressions are " + expressions);
        }
        String text = expressions.get(0).strip();
        if (text.equals(Scheduled.CRON_DISABLED)) {
            return null;
        }
        CronExpression cron = CronExpression.parse(text);
        return JobLocks.oncePerSpringTime(MACROS.getOrDefault(text.toLowerCase(Locale.ROOT), text), zone, second -> {
            ZonedDateTime next = cron.next(Instant.ofEpochSecond(second).atZone(zone));
            return next == null ? Long.MAX_VALUE : next.toEpochSecond();
        });
    }

    private List<String> valuesOf(Function<Scheduled, String> attribute) {
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class).stream()
                .map(attribute)
                .map(resolver)
                .distinct()
                .toList();
    }
}
