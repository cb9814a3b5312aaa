package dev.assent.spring.semantics;

import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Select;

@Mapper
interface ItemMapper {
    @Insert("INSERT INTO item VALUES (#{id})")
    void insert(String id);

    @Select("SELECT count(*) FROM item")
    int count();
}
