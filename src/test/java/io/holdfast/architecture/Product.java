package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** The production classes, imported once for all tests. */
final class Product {

    static final String ROOT = "io.holdfast";
    static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);
    static final Packages PACKAGES = new Packages(ROOT, CLASSES);

    private Product() {}
}
