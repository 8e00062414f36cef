package io.holdfast.cache.web;

import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.http.HttpHeaders;

/** Declares the headers that set the lifetime and the tags of a new entry. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Parameter(
        name = HttpHeaders.CACHE_CONTROL,
        in = ParameterIn.HEADER,
        description = "max-age, s-maxage, stale-while-revalidate, stale-if-error, in seconds")
@Parameter(
        name = WriteOptions.CACHE_TAG,
        in = ParameterIn.HEADER,
        description = "Up to 32 tags, separated by spaces or commas; quote a tag that contains one of these")
@Parameter(
        name = HttpHeaders.EXPIRES,
        in = ParameterIn.HEADER,
        description = "The date until which the entry is fresh, if there is no max-age")
@interface NewEntryHeaders {}
