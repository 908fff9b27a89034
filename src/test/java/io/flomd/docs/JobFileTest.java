package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JobFileTest {
    private static final String ENV_PREFIX = "env -i \"HOME=$HOME\" \"JAVA_HOME=$JAVA_HOME\" ";

    @Test
    void appliesCrontabVariablesAndUnescapesPercentSigns() {
        assertThat(JobFile.commands(
                        "# nightly\n*/5 1,2 * * 1-5  date '+\\%H' % input\nPATH=/opt/bin:/bin\n0 3 * * * job\n"))
                .containsExactly(
                        ENV_PREFIX + "'PATH=/usr/bin:/bin' '/bin/sh' '-c' 'date '\\''+%H'\\'' '",
                        ENV_PREFIX + "'PATH=/opt/bin:/bin' '/bin/sh' '-c' 'job'");
    }

    @Test
    void splitsSystemdCommandIntoArguments() {
        assertThat(JobFile.commands("[Service]\nType=oneshot\nExecStart=/bin/job -r 'a b' \"c\" %%H $$1\n"))
                .singleElement()
                .asString()
                .startsWith(ENV_PREFIX + "'PATH=/usr/local/sbin:")
                .endsWith(" '/bin/job' '-r' 'a b' 'c' '%H' '$1'");
    }

    @Test
    void extractsCommandsFromKubernetesManifestsAndPipelines() {
        assertThat(JobFile.commands("spec:\n  containers:\n    - name: a\n      command: [job, \"-d\", \"0\"]\n"))
                .containsExactly("'job' '-d' '0'");
        assertThat(JobFile.commands("deploy:\n  script:\n    - job one\n    - job 'two'\n"))
                .containsExactly("job one", "job 'two'");
        assertThat(JobFile.commands("script: job one")).containsExactly("job one");
        assertThat(JobFile.commands("kind: Service")).isEqualTo(List.of());
    }
}
