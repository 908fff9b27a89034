package io.flomd.config.settings;

import jakarta.validation.Constraint;
import jakarta.validation.ConstraintValidator;
import jakarta.validation.ConstraintValidatorContext;
import jakarta.validation.Payload;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requires a string setting, or each element of a list setting, to satisfy a {@link TextRule}. */
@Target({ElementType.FIELD, ElementType.PARAMETER})
@Retention(RetentionPolicy.RUNTIME)
@Constraint(validatedBy = AllowedText.Validator.class)
@interface AllowedText {
    TextRule value();

    String message() default "is not allowed";

    Class<?>[] groups() default {};

    Class<? extends Payload>[] payload() default {};

    final class Validator implements ConstraintValidator<AllowedText, Object> {
        private TextRule rule = TextRule.HOST;

        @Override
        public void initialize(AllowedText constraint) {
            rule = constraint.value();
        }

        @Override
        public boolean isValid(@Nullable Object value, ConstraintValidatorContext context) {
            Collection<?> texts = value instanceof Collection<?> several ? several : List.of(String.valueOf(value));
            return texts.stream().allMatch(text -> rule.accepts(String.valueOf(text)));
        }
    }
}
