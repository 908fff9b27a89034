package io.flomd.tls;

import static io.flomd.tls.Der.OCTET_STRING;
import static io.flomd.tls.Der.SEQUENCE;
import static io.flomd.tls.Der.element;

import io.flomd.text.TextFileDecoder;
import io.flomd.tls.TlsFileException.Role;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads certificates and keys from PEM files. Like OpenSSL, ignores text around the blocks. */
final class PemFile {
    /**
     * The size limit of a PEM file. It is far above any real chain, and protects the heap if the path names the wrong
     * file.
     */
    static final int MAX_BYTES = 1_048_576;

    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    private static final Set<String> CERTIFICATE = Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");
    private static final List<String> KEY_KINDS = List.of("RSA", "EC", "Ed25519", "Ed448");

    /** A PEM block with its label, such as {@code CERTIFICATE}. */
    private record Block(String kind, String body) {}

    private PemFile() {}

    /**
     * Returns the PEM blocks in the text. A block without an END line is rejected, because the file may be only partly
     * written.
     */
    private static List<Block> blocks(Path file, Role role, String text) throws TlsFileException {
        List<Block> blocks = new ArrayList<>();
        for (int begin = text.indexOf(BEGIN); begin >= 0; begin = text.indexOf(BEGIN, begin)) {
            int kindAt = begin + BEGIN.length();
            int bodyAt = text.indexOf(DASHES, kindAt) + DASHES.length();
            String kind = bodyAt < kindAt ? "" : text.substring(kindAt, bodyAt - DASHES.length());
            String end = DASHES + "END " + kind + DASHES;
            int endAt = text.indexOf(DASHES, bodyAt);
            if (bodyAt < kindAt || endAt < 0 || !text.startsWith(end, endAt)) {
                throw new TlsFileException(role, file + " contains a PEM block without an END line", null);
            }
            blocks.add(new Block(kind, text.substring(bodyAt, endAt)));
            begin = endAt + end.length();
        }
        return blocks;
    }

    /** Returns all certificates in the file, at least one. */
    static List<X509Certificate> certificates(Path file, Role role) throws TlsFileException {
        return certificates(file, role, read(file, role));
    }

    static List<X509Certificate> certificates(Path file, Role role, String text) throws TlsFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(file, role, text)) {
            if (CERTIFICATE.contains(block.kind())) {
                certificates.add(certificate(file, role, der(file, role, block.body())));
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(role, file + " contains no PEM certificate (BEGIN CERTIFICATE)", null);
        }
        return certificates;
    }

    private static X509Certificate certificate(Path file, Role role, byte[] der) throws TlsFileException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw new TlsFileException(role, file + " contains an invalid certificate: " + e.getMessage(), e);
        }
    }

    static PrivateKey privateKey(Path file) throws TlsFileException {
        return privateKey(file, read(file, Role.PRIVATE_KEY));
    }

    static PrivateKey privateKey(Path file, String text) throws TlsFileException {
        for (Block block : blocks(file, Role.PRIVATE_KEY, text)) {
            String kind = block.kind();
            if (kind.equals("ENCRYPTED PRIVATE KEY") || block.body().contains("ENCRYPTED")) {
                throw new TlsFileException(
                        Role.PRIVATE_KEY,
                        file + " contains an encrypted key; remove its passphrase"
                                + " (openssl pkey -in FILE -out NEW-FILE)",
                        null);
            }
            if (kind.endsWith("PRIVATE KEY")) {
                return privateKey(file, kind, der(file, Role.PRIVATE_KEY, block.body()));
            }
        }
        throw new TlsFileException(
                Role.PRIVATE_KEY,
                file
                        + " contains no PEM private key (BEGIN PRIVATE KEY, BEGIN RSA PRIVATE KEY or BEGIN EC PRIVATE KEY)",
                null);
    }

    private static PrivateKey privateKey(Path file, String kind, byte[] der) throws TlsFileException {
        try {
            byte[] pkcs8 = switch (kind) {
                case "RSA PRIVATE KEY" -> Pkcs8.ofPkcs1(der);
                case "EC PRIVATE KEY" -> Pkcs8.ofSec1(der);
                default -> der;
            };
            for (String algorithm : KEY_KINDS) {
                PrivateKey key = generate(algorithm, pkcs8);
                if (key != null) {
                    return key;
                }
            }
            throw new TlsFileException(
                    Role.PRIVATE_KEY,
                    file + " contains an invalid or unsupported key; the supported types are "
                            + String.join(", ", KEY_KINDS),
                    null);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new TlsFileException(
                    Role.PRIVATE_KEY, file + " contains a key that this Java runtime cannot use: " + e.getMessage(), e);
        }
    }

    /** Decodes a PKCS#8 key. Returns null if it is not a key of this algorithm. */
    private static @Nullable PrivateKey generate(String algorithm, byte[] pkcs8) throws NoSuchAlgorithmException {
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (InvalidKeySpecException e) {
            return null;
        }
    }

    private static byte[] der(Path file, Role role, String base64) throws TlsFileException {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new TlsFileException(role, file + " contains invalid Base64: " + e.getMessage(), e);
        }
    }

    private static String read(Path file, Role role) throws TlsFileException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new TlsFileException(role, file + " is longer than " + MAX_BYTES + " bytes", null);
            }
            return TextFileDecoder.of(bytes);
        } catch (IOException e) {
            throw new TlsFileException(role, file + " cannot be read: " + e, e);
        }
    }

    /**
     * Converts PKCS#1 and SEC 1 keys to PKCS#8, the format that Java reads, by wrapping them with an algorithm
     * identifier (RFC 5208, RFC 5915, RFC 8017).
     */
    static final class Pkcs8 {
        private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
        /** The DER encoding of the OID rsaEncryption (1.2.840.113549.1.1.1), followed by its NULL parameter. */
        private static final byte[] RSA = {
            0x06, 0x09, 0x2A, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xF7, 0x0D, 1, 1, 1, 5, 0
        };
        /** The DER encoding of the OID id-ecPublicKey (1.2.840.10045.2.1). */
        private static final byte[] EC = {0x06, 0x07, 0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 0x02, 0x01};

        private Pkcs8() {}

        static byte[] ofPkcs1(byte[] key) {
            return privateKeyInfo(element(SEQUENCE, RSA), key);
        }

        /** Converts an elliptic curve key in SEC 1 format, which must name its curve. */
        static byte[] ofSec1(byte[] key) {
            return privateKeyInfo(element(SEQUENCE, EC, curve(key)), key);
        }

        private static byte[] privateKeyInfo(byte[] algorithm, byte[] key) {
            byte[] privateKey = element(OCTET_STRING, key);
            if (VERSION_0.length + algorithm.length + privateKey.length > 0xFFFF) {
                throw new IllegalArgumentException("it is longer than 65,535 bytes");
            }
            return element(SEQUENCE, VERSION_0, algorithm, privateKey);
        }

        /**
         * Returns the curve from {@code ECPrivateKey ::= SEQUENCE { version, privateKey OCTET STRING, [0] parameters,
         * [1] publicKey }}.
         */
        private static byte[] curve(byte[] key) {
            int[] sequence = content(key, 0);
            int at = sequence[0];
            while (at < sequence[1]) {
                int[] part = content(key, at);
                if ((key[at] & 0xFF) == Der.CONTEXT_0) {
                    return Arrays.copyOfRange(key, part[0], part[1]);
                }
                at = part[1];
            }
            throw new IllegalArgumentException("it does not name its curve");
        }

        /** Returns the start and end offsets of the content of the DER element at this offset. */
        private static int[] content(byte[] der, int at) {
            if (at + 2 > der.length) {
                throw new IllegalArgumentException("it is truncated");
            }
            int length = der[at + 1] & 0xFF;
            int begin = at + 2;
            if (length > 0x80) {
                int bytes = length - 0x80;
                length = 0;
                for (int i = 0; i < bytes && begin < der.length && length <= der.length; i++) {
                    length = (length << 8) | (der[begin++] & 0xFF);
                }
            }
            if (length < 0 || length > der.length - begin) {
                throw new IllegalArgumentException("it is truncated");
            }
            return new int[] {begin, begin + length};
        }
    }
}
