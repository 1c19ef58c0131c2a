import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives records plain code for {@code equals}, {@code hashCode} and {@code toString}: {@code java PlainRecords.java JAR...} changes
 * them in the jars. The compiler leaves these methods to method handles, which a JVM compiles and
 * the native program interprets, each time for some 50 microseconds: a quarter of its processor time was spent in them.
 */
final class PlainRecords {
    private static final ClassDesc GENERATOR = ClassDesc.of("java.lang.runtime.ObjectMethods");
    private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");
    private static final ClassDesc BUILDER = ClassDesc.of("java.lang.StringBuilder");
    private static final int HASH_FACTOR = 31;

    private final ClassFile files = ClassFile.of();
    private int changed;

    private PlainRecords() {}

    public static void main(String[] arguments) throws IOException {
        PlainRecords plain = new PlainRecords();
        for (String name : arguments) {
            try (FileSystem jar = FileSystems.newFileSystem(Path.of(name));
                    Stream<Path> entries = Files.walk(jar.getPath("/"))) {
                for (Path file : entries.filter(entry -> entry.toString().endsWith(".class")).toList()) {
                    plain.take(file);
                }
            }
        }
        System.out.println("native: plain methods for " + plain.changed + " records");
    }

    private void take(Path file) throws IOException {
        ClassModel type = files.parse(Files.readAllBytes(file));
        List<RecordComponentInfo> components =
                type.findAttribute(Attributes.record()).map(found -> found.components()).orElse(List.of());
        if (type.findAttribute(Attributes.record()).isEmpty() || type.methods().stream().noneMatch(PlainRecords::isLeftToHandles)) {
            return;
        }
        byte[] plain = files.transformClass(type, (builder, element) -> {
            if (element instanceof MethodModel method && isLeftToHandles(method)) {
                builder.withMethodBody(method.methodName(), method.methodType(), method.flags().flagsMask(),
                        code -> write(code, method.methodName().stringValue(), type.thisClass().asSymbol(), components));
            } else {
                builder.with(element);
            }
        });
        Files.write(file, plain);
        changed++;
    }

    private static boolean isLeftToHandles(MethodModel method) {
        return method.code().stream()
                .flatMap(code -> code.elementStream())
                .anyMatch(one -> one instanceof InvokeDynamicInstruction call && call.bootstrapMethod().owner().equals(GENERATOR));
    }

    private static void write(CodeBuilder code, String method, ClassDesc self, List<RecordComponentInfo> components) {
        switch (method) {
            case "equals" -> equality(code, self, components);
            case "hashCode" -> hash(code, self, components);
            case "toString" -> text(code, self, components);
            default -> throw new IllegalStateException(self.displayName() + "." + method);
        }
    }

    private static void equality(CodeBuilder code, ClassDesc self, List<RecordComponentInfo> components) {
        Label different = code.newLabel();
        code.aload(1).instanceOf(self).ifeq(different);
        code.aload(1).checkcast(self).astore(2);
        for (RecordComponentInfo component : components) {
            ClassDesc type = component.descriptorSymbol();
            String name = component.name().stringValue();
            code.aload(0).getfield(self, name, type).aload(2).getfield(self, name, type);
            if (!type.isPrimitive()) {
                code.invokestatic(OBJECTS, "equals",
                        MethodTypeDesc.of(ConstantDescs.CD_boolean, ConstantDescs.CD_Object, ConstantDescs.CD_Object)).ifeq(different);
            } else {
                code.invokestatic(box(type), "compare", MethodTypeDesc.of(ConstantDescs.CD_int, type, type)).ifne(different);
            }
        }
        code.iconst_1().ireturn().labelBinding(different).iconst_0().ireturn();
    }

    private static void hash(CodeBuilder code, ClassDesc self, List<RecordComponentInfo> components) {
        code.iconst_0();
        for (RecordComponentInfo component : components) {
            ClassDesc type = component.descriptorSymbol();
            code.bipush(HASH_FACTOR).imul().aload(0).getfield(self, component.name().stringValue(), type);
            code.invokestatic(type.isPrimitive() ? box(type) : OBJECTS, "hashCode",
                    MethodTypeDesc.of(ConstantDescs.CD_int, type.isPrimitive() ? type : ConstantDescs.CD_Object));
            code.iadd();
        }
        code.ireturn();
    }

    private static void text(CodeBuilder code, ClassDesc self, List<RecordComponentInfo> components) {
        code.new_(BUILDER).dup().invokespecial(BUILDER, ConstantDescs.INIT_NAME, ConstantDescs.MTD_void);
        String before = self.displayName().substring(self.displayName().lastIndexOf('$') + 1) + "[";
        for (RecordComponentInfo component : components) {
            String name = component.name().stringValue();
            ClassDesc type = component.descriptorSymbol();
            append(code.loadConstant(before + name + "="), ConstantDescs.CD_String);
            append(code.aload(0).getfield(self, name, type), shown(type));
            before = ", ";
        }
        append(code.loadConstant(components.isEmpty() ? before + "]" : "]"), ConstantDescs.CD_String);
        code.invokevirtual(BUILDER, "toString", MethodTypeDesc.of(ConstantDescs.CD_String)).areturn();
    }

    private static void append(CodeBuilder code, ClassDesc what) {
        code.invokevirtual(BUILDER, "append", MethodTypeDesc.of(BUILDER, what));
    }

    /** As which type a builder takes it. */
    private static ClassDesc shown(ClassDesc type) {
        if (!type.isPrimitive()) {
            return ConstantDescs.CD_Object;
        }
        return type.equals(ConstantDescs.CD_byte) || type.equals(ConstantDescs.CD_short) ? ConstantDescs.CD_int : type;
    }

    private static ClassDesc box(ClassDesc primitive) {
        return ClassDesc.of("java.lang." + switch (primitive.descriptorString()) {
            case "Z" -> "Boolean";
            case "B" -> "Byte";
            case "C" -> "Character";
            case "S" -> "Short";
            case "I" -> "Integer";
            case "J" -> "Long";
            case "F" -> "Float";
            case "D" -> "Double";
            default -> throw new IllegalStateException(primitive.displayName());
        });
    }
}
