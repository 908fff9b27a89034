package example;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;

interface Items extends JpaRepository<Item, Long> {
    @Modifying
    @Query("update Item set stock = stock - 1, token = :token where id = :id and token <= :token")
    int sellFenced(long id, long token);
}
