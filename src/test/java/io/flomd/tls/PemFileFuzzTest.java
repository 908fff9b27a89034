package io.flomd.tls;

import io.flomd.fuzz.FuzzHarness;
import io.flomd.testing.TestKeys;
import io.flomd.tls.TlsFileException.Role;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/**
 * Fuzzes the PEM parser. Each input must yield certificates or a key, or cause a {@link TlsFileException} that names
 * the file.
 */
class PemFileFuzzTest extends FuzzHarness {
    private static final Path FILE = Path.of("fuzz.pem");

    @Override
    protected void check(byte[] input) throws Exception {
        wrap(input);
        String text = new String(input, StandardCharsets.ISO_8859_1);
        try {
            require(!PemFile.certificates(FILE, Role.CA_CERTIFICATE, text).isEmpty(), "certificates are some");
        } catch (TlsFileException e) {
            requireNamed(e, Role.CA_CERTIFICATE);
        }
        try {
            Objects.requireNonNull(PemFile.privateKey(FILE, text));
        } catch (TlsFileException e) {
            requireNamed(e, Role.PRIVATE_KEY);
        }
    }

    private static void wrap(byte[] der) {
        try {
            byte[] wrapped = PemFile.Pkcs8.ofSec1(der);
            requireEqual(Arrays.copyOfRange(wrapped, wrapped.length - der.length, wrapped.length), der);
        } catch (IllegalArgumentException e) {
            require(e.getMessage().startsWith("it "), "a refusal says what it is");
        }
    }

    private static void requireNamed(TlsFileException e, Role role) {
        requireEqual(e.role(), role);
        require(e.getMessage().contains(FILE.toString()), "a refusal names the file");
    }

    @Override
    protected List<byte[]> seeds() throws Exception {
        TlsFiles files = new TestAuthority(Files.createTempDirectory("fuzz")).files("host.example");
        KeyPair rsa = TestKeys.RSA;
        byte[] sec1 = {0x30, 0x0f, 2, 1, 1, 4, 1, 9, (byte) 0xA0, 7, 6, 5, 0x2B, (byte) 0x81, 4, 0, 0x22};
        return List.of(
                Files.readAllBytes(files.certificate()),
                Files.readAllBytes(files.privateKey()),
                Files.readAllBytes(files.caCertificate()),
                pem("PRIVATE KEY", rsa.getPrivate().getEncoded()),
                pem(
                        "RSA PRIVATE KEY",
                        Arrays.copyOfRange(
                                rsa.getPrivate().getEncoded(),
                                26,
                                rsa.getPrivate().getEncoded().length)),
                pem("EC PRIVATE KEY", sec1),
                pem("ENCRYPTED PRIVATE KEY", sec1),
                sec1);
    }

    private static byte[] pem(String kind, byte[] der) {
        String text = "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END "
                + kind + "-----\n";
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
