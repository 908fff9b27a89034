package example;

import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PreUpdate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

@Entity
class Item {
    @Id
    long id;

    int stock;
    long token;
    String note;
    Instant created = Instant.now();

    @Embedded
    Size size = new Size(1, 2);

    @ManyToOne
    Item replacement;

    @OneToMany(mappedBy = "item", cascade = CascadeType.ALL)
    List<Review> reviews = new ArrayList<>();

    @ElementCollection
    Set<String> tags = new HashSet<>();

    transient Runnable duringFlush = () -> {};

    @Embeddable
    record Size(int width, int height) {}

    @PreUpdate
    void onFlush() {
        duringFlush.run();
    }
}
