package io.flomd.cli.admin;

import io.flomd.cli.options.CommandLine;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Options;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Output;
import io.flomd.http.HttpCall;
import io.flomd.text.EscapedText;

/** {@code flom --forget NAME --reason TEXT}: removes the records of a scheduled job. */
public record ForgetCommand(ServiceHttp http, CommandLine line, Output output) {
    public int run() throws CommandFailure {
        String reason = line.text(Options.REASON);
        if (reason == null || reason.isBlank()) {
            throw CommandFailure.error("flom: --forget requires --reason TEXT, which is logged");
        }
        String name = CommandSettings.shownName(String.valueOf(line.text(Options.FORGET)));
        ReleaseCommand.requireChanged(
                http.asOperator("DELETE", ServiceHttp.jobPath(name) + "?reason=" + HttpCall.encode(reason)));
        output.out("Forgot the runs of " + EscapedText.of(name) + ". Its next caller runs the job.");
        return ExitStatus.OK;
    }
}
