package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.model.SessionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientProgramTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
            anna@web1 backup.sh[4711]         | anna      | web1 | backup.sh     | 4711
            anna@corp@web1 x[1]               | anna@corp | web1 | x             | 1
            anna sh[4711]                     | anna      | -    | sh            | 4711
            anna@web1 me@here.sh[2]           | anna      | web1 | me@here.sh    | 2
            anna@web1 a[3].sh[999999999999999999] | anna  | web1 | a[3].sh       | 999999999999999999
            """)
    void parsesUserHostCommandAndPid(String process, String user, String host, String command, long pid) {
        assertThat(ClientProgram.of(process)).isEqualTo(new ClientProgram(user, host, command, pid));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "nightly",
                "nightly backup",
                "the nightly backup[1]",
                "@web1 sh[1]",
                "anna@web1 [1]",
                "anna@web1 sh[]",
                "anna@web1 sh[x]",
                "anna@web1 sh[1",
                "anna@web1 sh[-1]",
                "anna@web1 sh[9999999999999999999]"
            })
    void returnsNullWhenProcessDescriptionIsMalformed(String process) {
        assertThat(ClientProgram.of(process)).isNull();
        assertThat(ClientProgram.of(null)).isNull();
    }

    @Test
    void omitsPidWhenProcessDescriptionIsTruncated() {
        String command = "x".repeat(SessionInfo.MAX_PROCESS_LENGTH);
        String process = new SessionInfo("tcp", "192.0.2.1:1", null, null, "anna@web1 " + command + "[1]", 0).process();
        assertThat(ClientProgram.of(process))
                .isEqualTo(new ClientProgram("anna", "web1", command.substring("anna@web1 ".length()), null));
    }
}
