package io.flomd.tls;

import java.io.ByteArrayOutputStream;

/**
 * Encodes ASN.1 values in DER (ITU-T X.690), the binary format of certificates and keys. The JDK has no public encoder.
 *
 * <p><b>Internal:</b> this class is public only because cluster nodes use it to create their certificates.
 */
public final class Der {
    public static final int INTEGER = 0x02;
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    public static final int OBJECT_ID = 0x06;
    public static final int UTF8_STRING = 0x0C;
    public static final int UTC_TIME = 0x17;
    public static final int GENERALIZED_TIME = 0x18;
    public static final int SEQUENCE = 0x30;
    public static final int SET = 0x31;
    /** The tag of the field that an ASN.1 definition marks with {@code [0]}. */
    public static final int CONTEXT_0 = 0xA0;

    private Der() {}

    /**
     * Encodes one element: the tag, the length of the content, and the content.
     *
     * @param parts the content, in pieces that are concatenated
     */
    public static byte[] element(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        writeLength(out, length);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    /**
     * Writes the length of an element. A length below 128 takes one byte. A larger length is written as a byte that
     * gives the number of length bytes, followed by those bytes.
     */
    private static void writeLength(ByteArrayOutputStream out, int length) {
        if (length < 0x80) {
            out.write(length);
            return;
        }
        int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        out.write(0x80 | bytes);
        for (int index = bytes - 1; index >= 0; index--) {
            out.write(length >>> (index * Byte.SIZE));
        }
    }
}
