package io.flomd.cli.admin;

import io.flomd.cli.admin.TextTable.Column;
import io.flomd.cli.admin.TextTable.Fit;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Options;
import io.flomd.cli.service.JobList;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Output;
import io.flomd.json.JsonObject;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code flom --jobs}: lists the scheduled jobs. With {@code --failing}, it is a check that is silent while all is
 * well.
 */
public record JobsCommand(ServiceHttp http, CommandSettings settings, Output output, boolean showsProgress) {
    private static final List<Column> COLUMNS = List.of(
            new Column("JOB", Fit.CUT_MIDDLE),
            new Column("STATE", Fit.FIXED),
            new Column("LAST SUCCESS", Fit.FIXED),
            new Column("RUN", Fit.CUT_MIDDLE),
            new Column("OUTCOME", Fit.FIXED),
            new Column("PERIOD", Fit.OPTIONAL),
            new Column("CLIENT", Fit.OPTIONAL));

    public int run() throws CommandFailure, InterruptedException {
        boolean onlyFailing = settings.line.has(Options.FAILING);
        JobList list = new JobList(http, onlyFailing);
        int count = settings.line.has(Options.JSON)
                ? printJson(list.read(JsonObject::toString, this::onWait))
                : printTable(list.read(JobsCommand::row, this::onWait), onlyFailing);
        return onlyFailing && count > 0 ? settings.status(ExitCase.FAILED) : ExitStatus.OK;
    }

    /** Returns the number of jobs. */
    private int printJson(List<String> jobs) {
        output.outPart("{\"items\":[");
        for (int i = 0; i < jobs.size(); i++) {
            output.outPart((i == 0 ? "" : ",") + jobs.get(i));
        }
        output.out("]}");
        return jobs.size();
    }

    /** Returns the number of jobs. */
    private int printTable(List<List<String>> rows, boolean onlyFailing) {
        if (!rows.isEmpty()) {
            TextTable table = new TextTable(COLUMNS);
            rows.forEach(table::add);
            int width = output.terminalWidth();
            table.lines(width == 0 ? JobView.PIPE_WIDTH : width).forEach(output::out);
        } else if (!onlyFailing) {
            output.out("The server knows no scheduled jobs.");
        }
        return rows.size();
    }

    private void onWait(CommandFailure why) {
        if (showsProgress) {
            output.err(why.cause());
            output.err("flom: waiting up to " + TimeWithUnit.of(settings.reconnectTimeoutMillis) + " for a server");
        }
    }

    /** Describes a job with the attempt that has failed, or else with its latest one. */
    private static List<String> row(JsonObject job) {
        JsonObject run = job.objects("runs").stream()
                .skip(job.number("failureIndex"))
                .findFirst()
                .orElse(JsonObject.EMPTY);
        return Stream.of(
                        EscapedText.of(job.text("name")),
                        EscapedText.of(job.text("state")),
                        JobView.time(job.text("lastSuccess")),
                        JobView.id(run),
                        JobView.outcome(run),
                        EscapedText.of(job.text("period")),
                        EscapedText.of(run.text("holder")))
                .map(cell -> cell.isEmpty() ? "-" : cell)
                .toList();
    }
}
