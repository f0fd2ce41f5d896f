package io.murmuration.core.apply;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The fields of a class that a snapshot holds. It knows Jackson's annotations by name, because a core uses no library.
 *
 * @param mayShare whether an instance or its parts may be stored as references
 */
record StoredFields(List<Field> fields, boolean mayShare) {
    private static final ClassValue<StoredFields> OF_CLASS = new ClassValue<>() {
        @Override
        protected StoredFields computeValue(Class<?> type) {
            Scan scan = new Scan();
            scan.add(type);
            scan.fields.removeIf(field -> scan.ignored.contains(field.getName()));
            return new StoredFields(scan.fields, scan.mayShare);
        }
    };

    static StoredFields of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    private static final class Scan {
        final List<Field> fields = new ArrayList<>();
        final Set<String> ignored = new HashSet<>();
        boolean mayShare;

        void add(Class<?> type) {
            for (Class<?> at = type; at != null && holdsData(at); at = at.getSuperclass()) {
                try {
                    addDeclared(at);
                } catch (ReflectiveOperationException | LinkageError unreadable) {
                    // A method may name a class of an absent library.
                    mayShare = true;
                }
                List.of(at.getInterfaces()).forEach(this::add);
            }
        }

        private void addDeclared(Class<?> type) throws ReflectiveOperationException {
            read(type, "");
            for (Field field : type.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && field.trySetAccessible()) {
                    fields.add(field);
                    read(field, field.getName());
                }
            }
            for (Method method : type.getDeclaredMethods()) {
                String name = method.getName().replaceFirst("^(get|set|is)(?=[A-Z])", "");
                read(method, Character.toLowerCase(name.charAt(0)) + name.substring(1));
            }
        }

        private void read(AnnotatedElement element, String property) throws ReflectiveOperationException {
            for (Annotation annotation : element.getDeclaredAnnotations()) {
                String name = annotation.annotationType().getSimpleName();
                if (name.equals("JsonBackReference")
                        || (name.equals("JsonIgnore") && valueOf(annotation).equals(true))) {
                    ignored.add(property);
                } else if (name.equals("JsonIgnoreProperties") && valueOf(annotation) instanceof String[] names) {
                    if (element instanceof Class<?>) {
                        ignored.addAll(List.of(names));
                    } else {
                        mayShare = true;
                    }
                }
                mayShare |= List.of("JsonIdentityInfo", "JsonSerialize", "JsonValue")
                        .contains(name);
            }
        }
    }

    private static Object valueOf(Annotation annotation) throws ReflectiveOperationException {
        return annotation.annotationType().getMethod("value").invoke(annotation);
    }

    /** The JDK's fields are closed, and those of an actor reference lead to its whole system. */
    private static boolean holdsData(Class<?> type) {
        String name = type.getName();
        return !name.startsWith("java.") && (!name.startsWith("org.apache.pekko.") || name.contains("ByteString"));
    }
}
