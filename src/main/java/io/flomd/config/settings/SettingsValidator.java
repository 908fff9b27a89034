package io.flomd.config.settings;

import jakarta.validation.Validation;
import jakarta.validation.ValidatorFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Role;
import org.springframework.stereotype.Component;
import org.springframework.validation.beanvalidation.SpringValidatorAdapter;

/**
 * Validates all properties records with one shared validator. With {@code @Validated}, Spring would initialize Bean
 * Validation again for each record, which slows down the startup.
 */
@Component(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
final class SettingsValidator extends SpringValidatorAdapter {
    private static final ValidatorFactory FACTORY = Validation.buildDefaultValidatorFactory();

    SettingsValidator() {
        super(FACTORY.getValidator());
    }

    @Override
    public boolean supports(Class<?> type) {
        return type.isAnnotationPresent(ConfigurationProperties.class)
                && type.getPackage() == SettingsValidator.class.getPackage();
    }
}
