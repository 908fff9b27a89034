package io.flomd.table;

import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;

/** Formats effects as short lines, which make tests easy to read. */
final class EffectText {
    private EffectText() {}

    static String of(LockEffect effect) {
        if (effect instanceof LockEffect.SessionEffect ofSession) {
            Text text = new Text();
            ofSession.deliverTo(text);
            return text.line;
        } else if (effect instanceof LockEffect.Released released) {
            return "released " + request(released.session(), released.request());
        } else if (effect instanceof LockEffect.ResourceCreated created) {
            return "created " + created.resource();
        }
        return "removed " + ((LockEffect.ResourceRemoved) effect).resource();
    }

    /** Returns the session's counter and the request number, separated by a dot. */
    private static String request(SessionId session, long number) {
        return session.counter() + "." + number;
    }

    /**
     * Formats the effect with the class and field names that it had when the golden traces and scripts were recorded.
     */
    static String recorded(LockEffect effect) {
        return effect.toString()
                .replaceFirst("^LeaseReply", "Stands")
                .replaceFirst(", status=", ", standing=")
                .replace(", parts=[]", "")
                .replace(", isStopping=false", "")
                .replaceFirst(", isProvisional=\\w+", "")
                .replaceFirst(", options=AcquireOptions\\[[^]]*]", "");
    }

    private static final class Text implements LockEffect.SessionHandler {
        private String line = "";

        @Override
        public void onGranted(LockEffect.Granted effect) {
            line = "granted " + request(effect.session(), effect.request()) + " token " + effect.token()
                    + when(effect.immediate()) + (effect.element() == null ? "" : " " + effect.element());
        }

        @Override
        public void onAllGranted(LockEffect.AllGranted effect) {
            line = "all granted " + request(effect.session(), effect.request()) + when(effect.immediate());
        }

        @Override
        public void onLost(LockEffect.Lost effect) {
            line = "lost " + request(effect.session(), effect.request()) + " " + effect.loss();
        }

        @Override
        public void onEnqueued(LockEffect.Enqueued effect) {
            line = "enqueued " + request(effect.session(), effect.request()) + when(effect.immediate());
        }

        @Override
        public void onAwaitsCreation(LockEffect.AwaitsCreation effect) {
            line = "awaits creation " + request(effect.session(), effect.request());
        }

        @Override
        public void onRefused(LockEffect.Refused effect) {
            line = "refused " + request(effect.session(), effect.request()) + " " + effect.refusal()
                    + when(effect.immediate());
        }

        @Override
        public void onRevoked(LockEffect.Revoked effect) {
            line = "revoked " + request(effect.session(), effect.request()) + " " + effect.reason();
        }

        @Override
        public void onSessionEnded(LockEffect.SessionEnded effect) {
            line = "ended " + effect.session().counter() + " " + effect.end()
                    + (effect.reason() == null ? "" : " " + effect.reason());
        }

        @Override
        public void onLeaseReply(LockEffect.LeaseReply effect) {
            line = "stands " + effect.request() + " " + effect.status()
                    + (effect.refusal() == null ? "" : " " + effect.refusal())
                    + (effect.lock() == null || effect.lock().token() == 0
                            ? ""
                            : " token " + effect.lock().token())
                    + (effect.leftMicros() == 0 ? "" : " for " + effect.leftMicros());
        }

        @Override
        public void onExpired(LockEffect.Expired effect) {
            line = "expired " + effect.request() + " " + effect.resource();
        }

        @Override
        public void onPromised(LockEffect.Promised effect) {
            line = "promised " + effect.promise();
        }

        @Override
        public void onKept(LockEffect.Kept effect) {
            line = "kept " + effect.request() + " " + effect.resource() + " for " + effect.leftMicros();
        }

        @Override
        public void onWaitEnded(LockEffect.WaitEnded effect) {
            line = "wait ended " + request(effect.session(), effect.request());
        }

        private static String when(boolean immediate) {
            return immediate ? " now" : " later";
        }
    }
}
