package example;

import io.flomd.spring.LockedScope;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Requests that read or change an item before they lock it, while another instance changes it too. */
@RestController
class Cases {
    private final EntityManager entities;
    private final Stock stock;
    private final JdbcTemplate database;
    private final TransactionTemplate transactions;

    Cases(EntityManager entities, Stock stock, JdbcTemplate database, TransactionTemplate transactions) {
        this.entities = entities;
        this.stock = stock;
        this.database = database;
        this.transactions = transactions;
    }

    /** Runs a case. The items with this ID and the next one must exist. */
    @PostMapping("/case/{name}/{id}/{inTransaction}")
    String run(@PathVariable String name, @PathVariable long id, @PathVariable boolean inTransaction) {
        elsewhere("insert into review(id, version, item_id) select id, 0, id from item where id = ?", id);
        elsewhere("update item set replacement_id = id + 1 where id = ?", id);
        try {
            return String.valueOf(
                    inTransaction ? transactions.<Object>execute(status -> run(name, id)) : run(name, id));
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    private Object run(String name, long id) {
        Item item = entities.find(Item.class, id);
        switch (name) {
            case "other-attribute" -> item.note = "kept";
            case "same-attribute" -> item.stock = 7;
            case "associated" -> item.replacement.note = "kept";
            case "cascaded" -> item.reviews.get(0).text = "kept";
            case "own-collection" -> item.tags.add("kept");
            case "unchanged-row" -> {
                item.reviews.get(0).text = "kept";
                item.tags.add("kept");
                stock.sell(id);
                return "sold";
            }
            case "versioned" -> {
                item.reviews.get(0).text = "kept";
                elsewhere("update review set version = 1 where id = ?", id);
                return stock.read(id, () -> "ran");
            }
            case "collection" -> {
                int before = item.tags.size();
                elsewhere("insert into item_tags(item_id, tags) values (?, 'new')", id);
                return before + " then " + stock.read(id, () -> item.tags.size());
            }
            case "embedded" -> {
                elsewhere("update item set width = 9 where id = ?", id);
                return stock.read(id, () -> item.size);
            }
            case "deleted" -> {
                entities.find(Review.class, id);
                elsewhere("delete from review where id = ?", id);
                return stock.read(id, () -> entities.find(Review.class, id));
            }
            case "large" -> {
                elsewhere(
                        "insert into review(id, version) select ? * 10000 + n, 0 from generate_series(1, 2001) n", id);
                entities.createQuery("from Review", Review.class).getResultList();
            }
            case "lost-in-flush" -> item.duringFlush = () -> awaitLoss(id);
            default -> throw new IllegalArgumentException(name);
        }
        elsewhere("update item set stock = 500 where id = ?", id);
        stock.sell(id);
        return "sold";
    }

    @PostMapping("/distinct-tokens")
    long distinctTokens() {
        List<Long> tokens = new ArrayList<>();
        stock.failTwice(tokens);
        return tokens.stream().distinct().count();
    }

    private void awaitLoss(long id) {
        elsewhere("update item set token = -1 where id = ?", id);
        while (LockedScope.isHeld()) {
            Thread.yield();
        }
    }

    private void elsewhere(String statement, long id) {
        CompletableFuture.runAsync(() -> database.update(statement, id)).join();
    }
}
