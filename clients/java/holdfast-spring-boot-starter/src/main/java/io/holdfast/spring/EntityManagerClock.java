package io.holdfast.spring;

import jakarta.persistence.EntityManager;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/** Records when each entity manager is opened. With open-in-view, its entities can be older than any transaction. */
final class EntityManagerClock implements BeanPostProcessor {

    private static final String PROPERTY = "holdfast.opened-nanos";

    /** Returns null if the manager's factory is not a bean. */
    static @Nullable Long openedNanos(EntityManager manager) {
        return (Long) manager.getProperties().get(PROPERTY);
    }

    @Override
    @SuppressWarnings("unchecked") // the application's own initializer has no getter
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            var own = (Consumer<EntityManager>)
                    new DirectFieldAccessor(factory).getPropertyValue("entityManagerInitializer");
            Consumer<EntityManager> clock = manager -> manager.setProperty(PROPERTY, System.nanoTime());
            factory.setEntityManagerInitializer(own == null ? clock : clock.andThen(own));
        }
        return bean;
    }
}
