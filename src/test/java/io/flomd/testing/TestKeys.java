package io.flomd.testing;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;

/** Keys that all tests share, because generating a key takes longer than a typical test. */
public final class TestKeys {
    /** Key pair of 2048 bits. */
    public static final KeyPair RSA = rsa();

    private TestKeys() {}

    private static KeyPair rsa() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
