package io.holdfast.web;

/** Tests locks together with persistence contexts and database transactions. */
abstract class WebLocksContract {}
