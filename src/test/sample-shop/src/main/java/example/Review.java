package example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;

@Entity
class Review {
    @Id
    long id;

    @Version
    int version;

    @ManyToOne
    Item item;

    String text;
}
