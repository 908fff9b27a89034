package io.flomd.web;

/** Takes the value of a {@code Host} header apart. */
public final class HostHeader {
    private HostHeader() {}

    public static String withoutPort(String host) {
        int end = host.length();
        while (end > 0 && host.charAt(end - 1) >= '0' && host.charAt(end - 1) <= '9') {
            end--;
        }
        return host.startsWith(":", end - 1) ? host.substring(0, end - 1) : host;
    }

    /** Removes the brackets around an IPv6 address. */
    public static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
