/**
 * The OpenAPI document and Swagger UI.
 *
 * <p>Controllers give the path, summary, parameters and response type of an operation. The resource
 * {@code openapi/OPERATION.json} has its position, texts, problems and examples.
 */
@NullMarked
package io.holdfast.web.openapi;

import org.jspecify.annotations.NullMarked;
