package io.raftkms.signer;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** The compiled classes of all modules of the program, without tests and their fixtures. */
public final class ProductClasses {
    public static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.raftkms");

    private ProductClasses() {}

    /** Returns the top-level type that contains this type. */
    public static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(ProductClasses::outermost).orElse(type);
    }
}
