package trace;
import java.lang.classfile.*; import java.lang.classfile.instruction.*; import java.lang.constant.*; import java.lang.instrument.*;
import java.lang.reflect.*; import java.nio.file.*; import java.util.*; import java.util.concurrent.*;

/**
 * A Java agent (JDK 25) that writes down which classes, members and resources a program looks up by name. Make it a jar with
 * {@code Premain-Class: trace.Trace}, run tests or members with {@code -javaagent:trace.jar=DIRECTORY}, then
 * {@code java Metadata.java signer-node/program/src/main/resources/META-INF/native-image/io.raftkms/raftkms-signer-node/reachability-metadata.json DIRECTORY}.
 */
public class Trace {
  static final Set<String> lines = ConcurrentHashMap.newKeySet();
  static final ClassDesc ME = ClassDesc.of("trace.Trace"), O = ConstantDescs.CD_Object, S = ConstantDescs.CD_String;
  static final Set<String> RESULT = Set.of("forName", "getMethod", "getMethods", "getDeclaredMethod", "getDeclaredMethods", "getConstructor", "getConstructors",
      "getDeclaredConstructor", "getDeclaredConstructors", "getField", "getFields", "getDeclaredField", "getDeclaredFields", "getRecordComponents",
      "getClasses", "getDeclaredClasses", "getPermittedSubclasses", "loadClass", "newProxyInstance", "getBundle");
  static volatile Path out;

  public static void premain(String dir, Instrumentation inst) throws Exception {
    Files.createDirectories(Path.of(dir));
    out = Path.of(dir, ProcessHandle.current().pid() + "-" + System.nanoTime() + ".txt");
    inst.addTransformer(new ClassFileTransformer() {
      public byte[] transform(Module m, ClassLoader l, String name, Class<?> c, java.security.ProtectionDomain d, byte[] b) {
        if (l == null || name == null || name.startsWith("trace/") || name.startsWith("java/") || name.startsWith("jdk/") || name.startsWith("sun/")) return null;
        try { return rewrite(b, l); } catch (Throwable t) { System.err.println("trace: " + name + ": " + t); return null; }
      }
    }, false);
    Thread t = new Thread(() -> { while (true) { write(); try { Thread.sleep(500); } catch (InterruptedException e) { return; } } }, "trace");
    t.setDaemon(true); t.start();
    Runtime.getRuntime().addShutdownHook(new Thread(Trace::write));
  }
  static synchronized void write() { try { Files.write(out, new TreeSet<>(lines)); } catch (Exception e) { } }

  static byte[] rewrite(byte[] b, ClassLoader l) {
    ClassFile cf = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(l).orElse(ClassHierarchyResolver.defaultResolver()).cached()));
    boolean[] any = {false};
    String pool = new String(b, java.nio.charset.StandardCharsets.ISO_8859_1);
    if (!pool.contains("java/lang/Class") && !pool.contains("ClassLoader") && !pool.contains("java/lang/reflect/") && !pool.contains("ResourceBundle") && !pool.contains("allocateInstance")) return null;
    byte[] r = cf.transformClass(cf.parse(b), ClassTransform.transformingMethodBodies((cb, e) -> {
      if (!(e instanceof InvokeInstruction i)) { cb.with(e); return; }
      String owner = i.owner().asInternalName(), n = i.name().stringValue(), t = i.type().stringValue();
      boolean cls = owner.equals("java/lang/Class"), loader = owner.endsWith("ClassLoader");
      if ((cls || loader) && n.startsWith("getResource") && t.startsWith("(Ljava/lang/String;)")) {
        any[0] = true; cb.dup2(); cb.invokestatic(ME, "resource", MethodTypeDesc.of(ConstantDescs.CD_void, O, S)); cb.with(e); return;
      }
      if (loader && n.startsWith("getSystemResource")) {
        any[0] = true; cb.dup(); cb.invokestatic(ME, "resource", MethodTypeDesc.of(ConstantDescs.CD_void, S)); cb.with(e); return;
      }
      if (n.equals("allocateInstance") && t.startsWith("(Ljava/lang/Class;)")) {
        any[0] = true; cb.dup(); cb.invokestatic(ME, "allocated", MethodTypeDesc.of(ConstantDescs.CD_void, O)); cb.with(e); return;
      }
      cb.with(e);
      boolean hit = RESULT.contains(n) && (cls || loader || owner.equals("java/lang/reflect/Proxy") || owner.equals("java/util/ResourceBundle"))
          || owner.equals("java/lang/reflect/Array") && n.equals("newInstance") || cls && n.equals("newInstance");
      if (hit) { any[0] = true; cb.dup(); cb.invokestatic(ME, "seen", MethodTypeDesc.of(ConstantDescs.CD_void, O)); }
    }));
    return any[0] ? r : null;
  }

  public static void resource(Object from, String n) {
    if (n == null) return;
    if (from instanceof Class<?> c) n = n.startsWith("/") ? n.substring(1) : c.getPackageName().replace('.', '/') + "/" + n;
    resource(n);
  }
  public static void resource(String n) { lines.add("resource " + n); }
  public static void allocated(Object c) { lines.add("unsafe " + ((Class<?>) c).getName()); }
  public static void seen(Object o) {
    if (o == null) return;
    if (o instanceof Object[] a && !(o.getClass().getComponentType().isPrimitive())) {
      Class<?> k = a.getClass().getComponentType();
      if (k == Class.class || Member.class.isAssignableFrom(k) || k == RecordComponent.class) { for (Object x : a) seen(x); return; }
    }
    switch (o) {
      case Class<?> c -> lines.add("class " + c.getName());
      case java.lang.reflect.Method m -> lines.add("method " + m.getDeclaringClass().getName() + " " + m.getName() + types(m.getParameterTypes()));
      case Constructor<?> m -> lines.add("method " + m.getDeclaringClass().getName() + " <init>" + types(m.getParameterTypes()));
      case Field f -> lines.add("field " + f.getDeclaringClass().getName() + " " + f.getName());
      case RecordComponent c -> { lines.add("record " + c.getDeclaringRecord().getName()); }
      case ResourceBundle b -> lines.add("bundle " + b.getBaseBundleName());
      default -> {
        Class<?> c = o.getClass();
        if (Proxy.isProxyClass(c)) { StringBuilder s = new StringBuilder("proxy"); for (Class<?> i : c.getInterfaces()) s.append(' ').append(i.getName()); lines.add(s.toString()); }
        else if (c.isArray()) lines.add("class " + c.getName());
        else lines.add("method " + c.getName() + " <init>");
      }
    }
  }
  static String types(Class<?>[] t) { StringBuilder s = new StringBuilder(); for (Class<?> c : t) s.append(' ').append(c.getTypeName()); return s.toString(); }
}
