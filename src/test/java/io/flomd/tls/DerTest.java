package io.flomd.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DerTest {
    @ParameterizedTest
    @CsvSource({"0, 0400", "127, 047f", "128, 048180", "255, 0481ff", "256, 04820100", "65536, 0483010000"})
    void encodesLengthInShortestForm(int length, String headerInHex) {
        byte[] header = HexFormat.of().parseHex(headerInHex);

        assertThat(Der.element(Der.OCTET_STRING, new byte[length]))
                .startsWith(header)
                .hasSize(header.length + length);
    }

    @Test
    void encodesSeveralByteArraysAsContentOfOneDerSequence() {
        assertThat(Der.element(Der.SEQUENCE, new byte[] {1}, new byte[] {2, 3})).containsExactly(0x30, 3, 1, 2, 3);
    }
}
