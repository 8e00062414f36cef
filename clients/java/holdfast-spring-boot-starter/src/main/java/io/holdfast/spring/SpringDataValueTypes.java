package io.holdfast.spring;

import java.util.List;
import java.util.Map;
import org.springframework.data.domain.Limit;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.SliceImpl;
import org.springframework.data.domain.Sort;

/** The paging types of Spring Data. This class is loaded only if Spring Data is present. */
final class SpringDataValueTypes {

    private SpringDataValueTypes() {}

    static Map<Class<?>, ValueType> all() {
        return Map.of(
                PageImpl.class,
                ValueType.of(
                        "Page",
                        PageImpl.class,
                        page -> List.of(page.getContent(), page.getPageable(), page.getTotalElements()),
                        parts -> new PageImpl<>((List<?>) parts.get(0), (Pageable) parts.get(1), (Long) parts.get(2))),
                SliceImpl.class,
                ValueType.of(
                        "Slice",
                        SliceImpl.class,
                        slice -> List.of(slice.getContent(), slice.getPageable(), slice.hasNext()),
                        parts -> new SliceImpl<>(
                                (List<?>) parts.get(0), (Pageable) parts.get(1), (Boolean) parts.get(2))),
                PageRequest.class,
                ValueType.of(
                        "PageRequest",
                        PageRequest.class,
                        request -> List.of(request.getPageNumber(), request.getPageSize(), request.getSort()),
                        parts -> PageRequest.of((Integer) parts.get(0), (Integer) parts.get(1), (Sort) parts.get(2))),
                Pageable.unpaged().getClass(),
                ValueType.of(
                        "Unpaged",
                        Pageable.class,
                        unpaged -> List.of(unpaged.getSort()),
                        parts -> Pageable.unpaged((Sort) parts.get(0))),
                Limit.of(1).getClass(),
                ValueType.of(
                        "Limit", Limit.class, limit -> List.of(limit.max()), parts -> Limit.of((Integer) parts.get(0))),
                Limit.unlimited().getClass(),
                ValueType.of("Unlimited", Limit.class, unlimited -> List.of(), parts -> Limit.unlimited()),
                Sort.class,
                ValueType.of(
                        "Sort",
                        Sort.class,
                        Sort::toList,
                        parts -> Sort.by(
                                parts.stream().map(Sort.Order.class::cast).toList())),
                Sort.Order.class,
                ValueType.of(
                        "Order",
                        Sort.Order.class,
                        order -> List.of(
                                order.getDirection().name(),
                                order.getProperty(),
                                order.isIgnoreCase(),
                                order.getNullHandling().name()),
                        parts -> new Sort.Order(
                                Sort.Direction.valueOf((String) parts.get(0)),
                                (String) parts.get(1),
                                (Boolean) parts.get(2),
                                Sort.NullHandling.valueOf((String) parts.get(3)))));
    }
}
