package io.flomd.spring;

import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;

/** Recognizes the threads that serve web requests. The library spring-web is optional. */
final class WebRequests {
    private static final boolean HAS_WEB = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder", WebRequests.class.getClassLoader());

    private WebRequests() {}

    /** Whether Spring has bound a request to the current thread, as Spring MVC does. */
    static boolean isRequestThread() {
        return HAS_WEB && RequestContextHolder.getRequestAttributes() != null;
    }
}
