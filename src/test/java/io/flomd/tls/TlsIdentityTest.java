package io.flomd.tls;

import static io.flomd.testing.TestKeys.RSA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.testing.Occurrences;
import io.netty.pkitesting.CertificateBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsIdentityTest {
    /** The length of the PKCS#8 header that precedes the PKCS#1 form of a 2048-bit RSA key. */
    private static final int PKCS8_BEFORE_RSA_2048 = 26;

    private final Occurrences seen = new Occurrences();

    @TempDir
    private Path folder;

    private TestAuthority authority;

    @BeforeEach
    void found() {
        authority = new TestAuthority(folder);
    }

    @Test
    void readsPeerAndCaCertificates() throws Exception {
        TlsIdentity identity = TlsIdentity.load(authority.files(certificate -> certificate
                .subject("O=Works, CN=4711")
                .addSanDnsName("host.example")
                .addSanIpAddress("192.0.2.7")));
        assertThat(identity.names()).isEqualTo(new PeerNames("4711", List.of("host.example", "192.0.2.7")));
        assertThat(identity.names().principal()).isEqualTo("4711");
        assertThat(identity.expiry())
                .isEqualTo(identity.chain().get(0).getNotAfter().toInstant());
        assertThat(identity.keyManagers().getKeyManagers()).isNotEmpty();
        assertThat(identity.trustManagers().getTrustManagers()).isNotEmpty();
    }

    @Test
    void usesSubjectAlternativeNameAsPrincipalWhenCommonNameIsMissing() throws Exception {
        TlsIdentity identity = TlsIdentity.load(
                authority.files(certificate -> certificate.subject("O=Works").addSanDnsName("host.example")));
        assertThat(identity.names().commonName()).isNull();
        assertThat(identity.names().principal()).isEqualTo("host.example");
    }

    @Test
    void usesFirstCommonNameOfCertificate() throws Exception {
        // A certificate stores the parts of a distinguished name in reverse order, so "CN=first" comes first in the
        // certificate.
        TlsIdentity identity =
                TlsIdentity.load(authority.files(certificate -> certificate.subject("CN=last,CN=first")));
        assertThat(identity.names().commonName()).isEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CN=host+OU=place", "C=DE+CN=host", "O=Works, 1.2.840.113549.1.9.1=a@host+CN=host"})
    void findsCommonNameInMultiValuedRdn(String subject) throws Exception {
        TlsIdentity identity = TlsIdentity.load(authority.files(certificate -> certificate.subject(subject)));
        assertThat(identity.names().commonName()).isEqualTo("host");
    }

    @ParameterizedTest
    @EnumSource(
            value = CertificateBuilder.Algorithm.class,
            names = {"rsa2048", "ecp256", "ecp384", "ed25519"})
    void readsRsaEllipticCurveAndEd25519PrivateKeys(CertificateBuilder.Algorithm algorithm) throws Exception {
        TlsIdentity identity = TlsIdentity.load(authority.files(certificate -> certificate.algorithm(algorithm)));
        assertThat(identity.key()).isNotNull();
    }

    @Test
    void readsPkcs1KeySurroundedByOtherText() throws Exception {
        TlsFiles files = authority.files(certificate -> certificate.keyPair(RSA));
        byte[] pkcs8 = RSA.getPrivate().getEncoded();
        byte[] pkcs1 = Arrays.copyOfRange(pkcs8, PKCS8_BEFORE_RSA_2048, pkcs8.length);
        Files.writeString(
                files.privateKey(), "Bag Attributes\r\n  name: key\r\n" + pem("RSA PRIVATE KEY", pkcs1) + "rest\r\n");
        assertThat(TlsIdentity.load(files).key()).isEqualTo(RSA.getPrivate());
    }

    @Test
    void readsKeyInSec1Format() throws Exception {
        TlsFiles files = authority.files(CertificateBuilder::ecp256);
        // Created with openssl ecparam -genkey -name prime256v1.
        Files.writeString(files.privateKey(), Sec1Sample.PEM);
        assertThatThrownBy(() -> TlsIdentity.load(files)).hasMessageContaining("does not match the certificate");
        assertThat(PemFile.privateKey(files.privateKey()).getAlgorithm()).isEqualTo("EC");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CERTIFICATE    | ''                                             | contains no PEM certificate
            CERTIFICATE    | absent                                         | cannot be read
            CERTIFICATE    | -----BEGIN CERTIFICATE-----~AAAA~-----END CERTIFICATE----- | contains an invalid certificate
            CERTIFICATE    | -----BEGIN CERTIFICATE-----~A~-----END CERTIFICATE-----    | contains invalid Base64
            CA_CERTIFICATE | hello                                          | contains no PEM certificate
            PRIVATE_KEY    | -----BEGIN CERTIFICATE-----~AAAA~-----END CERTIFICATE----- | contains no PEM private key
            PRIVATE_KEY    | -----BEGIN PRIVATE KEY-----~AAAA~-----END PRIVATE KEY-----  | contains an invalid or unsupported key
            PRIVATE_KEY    | -----BEGIN EC PRIVATE KEY-----~MIIB~-----END EC PRIVATE KEY----- | it is truncated
            PRIVATE_KEY    | -----BEGIN EC PRIVATE KEY-----~MAA=~-----END EC PRIVATE KEY----- | does not name its curve
            PRIVATE_KEY    | -----BEGIN ENCRYPTED PRIVATE KEY-----~AAAA~-----END ENCRYPTED PRIVATE KEY----- | passphrase
            """)
    void reportsWhichFileIsWrongAndWhy(TlsFileException.Role role, String text, String problem) throws Exception {
        TlsFiles files = authority.files("4711");
        Path file = switch (role) {
            case CERTIFICATE -> files.certificate();
            case PRIVATE_KEY -> files.privateKey();
            case CA_CERTIFICATE -> files.caCertificate();
        };
        if (text.equals("absent")) {
            Files.delete(file);
        } else {
            Files.writeString(file, text.replace('~', '\n'));
        }
        assertThatThrownBy(() -> TlsIdentity.load(files))
                .isInstanceOfSatisfying(
                        TlsFileException.class, e -> assertThat(e.role()).isEqualTo(role))
                .hasMessageContaining(file.toString())
                .hasMessageContaining(problem);
    }

    @Test
    void rejectsKeyThatDoesNotMatchCertificate() {
        TlsFiles one = authority.files("one");
        TlsFiles two = authority.files(certificate -> certificate.keyPair(RSA));
        assertThatThrownBy(
                        () -> TlsIdentity.load(new TlsFiles(one.certificate(), two.privateKey(), one.caCertificate())))
                .isInstanceOf(TlsFileException.class)
                .hasMessageContaining("does not match the certificate");
    }

    @Test
    void rejectsTruncatedCaCertificateFile() throws Exception {
        TlsFiles files = authority.files("4711");
        String one = Files.readString(files.caCertificate()).strip();
        String two = one + "\n" + one;
        int begin = one.length() + "\n-----BEGIN ".length();
        for (int length = begin; length < two.length(); length += 7) {
            Files.writeString(files.caCertificate(), two.substring(0, length));
            assertThatThrownBy(() -> TlsIdentity.load(files))
                    .isInstanceOf(TlsFileException.class)
                    .hasMessageContaining("contains a PEM block without an END line");
        }
        Files.writeString(files.caCertificate(), two);
        assertThat(TlsIdentity.load(files).authorities()).hasSize(2);
    }

    /** PowerShell uses UTF-16 when it redirects the output of OpenSSL to a file. */
    @Test
    void readsUtf16FilesWithByteOrderMark() throws Exception {
        TlsFiles files = authority.files("4711");
        for (Path file : List.of(files.certificate(), files.privateKey(), files.caCertificate())) {
            Files.writeString(file, "\uFEFF" + Files.readString(file), StandardCharsets.UTF_16LE);
        }
        assertThat(TlsIdentity.load(files).chain()).hasSize(1);
    }

    @Test
    void rejectsCertificateFileAboveSizeLimit() throws Exception {
        TlsFiles files = authority.files("4711");
        String certificate = Files.readString(files.certificate());
        Files.writeString(files.certificate(), certificate + " ".repeat(PemFile.MAX_BYTES - certificate.length()));
        assertThat(TlsIdentity.load(files).chain()).hasSize(1);
        Files.writeString(files.certificate(), certificate + " ".repeat(PemFile.MAX_BYTES - certificate.length() + 1));
        assertThatThrownBy(() -> TlsIdentity.load(files)).hasMessageContaining("is longer than");
        assertThatThrownBy(() ->
                        TlsIdentity.load(new TlsFiles(Path.of("/dev/zero"), files.privateKey(), files.caCertificate())))
                .hasMessageContaining("is longer than");
    }

    @Test
    void randomlyCorruptedPrivateKeyNeverCausesUnexpectedException() throws Exception {
        TlsFiles files = authority.files(certificate -> certificate.keyPair(RSA));
        byte[] good = Base64.getMimeDecoder().decode(Sec1Sample.BASE64);
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] bad = Arrays.copyOf(good, random.nextInt(good.length) + 1);
            bad[random.nextInt(bad.length)] = (byte) random.nextInt(256);
            Files.writeString(files.privateKey(), pem("EC PRIVATE KEY", bad));
            try {
                PemFile.privateKey(files.privateKey());
            } catch (TlsFileException expected) {
                assertThat(expected).hasMessageContaining("contains");
                seen.note("rejected");
            }
        }
        seen.require("rejected");
    }

    private static String pem(String kind, byte[] der) throws IOException {
        return "-----BEGIN " + kind + "-----\r\n"
                + Base64.getMimeEncoder(64, "\r\n".getBytes(StandardCharsets.US_ASCII))
                        .encodeToString(der)
                + "\r\n-----END " + kind + "-----\r\n";
    }

    /** A sample elliptic curve private key in the SEC 1 format. */
    private static final class Sec1Sample {
        static final String BASE64 = """
                MHcCAQEEIEo7z3Jc7p4zQg330FEbXkCauUa1HKiQxpmDkMev3C20oAoGCCqGSM49
                AwEHoUQDQgAECOOUZDXw011sR9mptYcIdZlXhnvzHYV9Ao+gG5jeRBZpgbfCblI1
                Uh5M1lbLGS7/mJllF6iSWqSmYmh7wWWIzQ==
                """;
        static final String PEM = "-----BEGIN EC PRIVATE KEY-----\n" + BASE64 + "-----END EC PRIVATE KEY-----\n";
    }
}
