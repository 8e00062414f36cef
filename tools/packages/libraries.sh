# shellcheck shell=bash
# The modules of clients/java that have an API. They are released with sources and Javadoc, and the site shows their Javadoc.
# shellcheck disable=SC2034
LIBRARIES=(holdfast-client holdfast-spring-boot-starter holdfast-spring-boot-test holdfast-testcontainers)
