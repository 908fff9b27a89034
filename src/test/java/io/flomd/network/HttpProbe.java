package io.flomd.network;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;

/** A program that prints the content of the URL in its only argument, followed by {@code end}. */
final class HttpProbe {
    private HttpProbe() {}

    public static void main(String[] arguments) throws IOException {
        try (InputStream body = URI.create(arguments[0]).toURL().openStream()) {
            body.transferTo(System.out);
        }
        System.out.println("end");
    }
}
