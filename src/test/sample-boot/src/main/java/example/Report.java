package example;

import io.flomd.spring.Locked;
import io.flomd.spring.LockedScope;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class Report {
    private static final Logger LOG = LoggerFactory.getLogger(Report.class);

    @Scheduled(cron = "*/5 * * * * *")
    @Locked(value = "/demo/report", onBusy = Locked.OnBusy.SKIP, keepFor = "3s")
    public void write() {
        LOG.info("The report is written with token {}", LockedScope.token().orElseThrow());
    }
}
