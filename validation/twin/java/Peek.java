import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reads a server's internal state by reflection, so that the same code works with every Kafka release. */
final class Peek {
    private static final Map<List<Object>, AccessibleObject> MEMBERS = new ConcurrentHashMap<>();

    /** Follows a path of getters or fields. The result is null if any value on the path is null or an empty Option. */
    @SuppressWarnings("unchecked")
    static <T> T at(Object object, String... path) throws ReflectiveOperationException {
        for (String name : path) {
            if (object == null) {
                break;
            }
            AccessibleObject member = member(object.getClass(), name);
            object = member instanceof Method getter ? getter.invoke(object) : ((Field) member).get(object);
            if (object instanceof scala.Option<?> option) {
                object = option.isEmpty() ? null : option.get();
            }
        }
        return (T) object;
    }

    /** The remaining items of a Scala iterator. */
    static List<Object> list(scala.collection.Iterator<?> items) {
        List<Object> list = new ArrayList<>();
        while (items != null && items.hasNext()) {
            list.add(items.next());
        }
        return list;
    }

    /** Returns what a read gives, or null if the server threw because it is starting, stopping or changing a log. */
    static <T> T ifAvailable(Read<T> read) throws ReflectiveOperationException {
        try {
            return read.get();
        } catch (InvocationTargetException | org.apache.kafka.common.KafkaException changing) {
            return null;
        }
    }

    interface Read<T> {
        T get() throws ReflectiveOperationException;
    }

    private static AccessibleObject member(Class<?> owner, String name) throws NoSuchMethodException {
        AccessibleObject known = MEMBERS.get(List.of(owner, name));
        if (known == null) {
            known = find(owner, name);
            known.setAccessible(true);
            MEMBERS.put(List.of(owner, name), known);
        }
        return known;
    }

    private static AccessibleObject find(Class<?> owner, String name) throws NoSuchMethodException {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                if (method.getName().equals(name) && method.getParameterCount() == 0) {
                    return method;
                }
            }
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    return field;
                }
            }
        }
        return owner.getMethod(name);
    }
}
