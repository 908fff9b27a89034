package io.flomd.engine;

import io.flomd.table.model.EndedRun;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies observers, in order. If an observer throws an exception, it is not notified again, so that neither clients
 * nor the other observers are affected. The caller must hold the engine's lock.
 */
public final class EngineObservers implements EngineObserver {
    private static final Logger LOG = LoggerFactory.getLogger(EngineObservers.class);

    private final EngineObserver[] observers;

    private EngineObservers(List<EngineObserver> observers) {
        this.observers = observers.toArray(EngineObserver[]::new);
    }

    public static EngineObserver of(List<EngineObserver> observers) {
        return new EngineObservers(observers);
    }

    @Override
    public void onApplied(LockCommand command, List<LockEffect> applied) {
        List<LockEffect> effects = withParts(applied);
        for (int i = 0; i < observers.length; i++) {
            try {
                observers[i].onApplied(command, effects);
            } catch (RuntimeException e) {
                drop(i, e);
            }
        }
    }

    /**
     * Unwraps the effects on the parts of compound requests, so that observers see them like those of plain requests.
     */
    private static List<LockEffect> withParts(List<LockEffect> effects) {
        for (int i = 0; i < effects.size(); i++) {
            if (effects.get(i) instanceof LockEffect.OfPart) {
                return effects.stream()
                        .map(effect -> effect instanceof LockEffect.OfPart part ? part.effect() : effect)
                        .toList();
            }
        }
        return effects;
    }

    @Override
    public void onRunsEnded(List<EndedRun> runs) {
        if (!runs.isEmpty()) {
            notifyEach(observer -> observer.onRunsEnded(runs));
        }
    }

    @Override
    public void onNode(int node) {
        notifyEach(observer -> observer.onNode(node));
    }

    @Override
    public void onOrigin(boolean isLocal) {
        notifyEach(observer -> observer.onOrigin(isLocal));
    }

    private void notifyEach(Consumer<EngineObserver> notification) {
        for (int i = 0; i < observers.length; i++) {
            try {
                notification.accept(observers[i]);
            } catch (RuntimeException e) {
                drop(i, e);
            }
        }
    }

    private void drop(int index, RuntimeException failure) {
        LOG.error("{} failed and will no longer be notified; clients are not affected", observers[index], failure);
        observers[index] = (command, effects) -> {};
    }
}
