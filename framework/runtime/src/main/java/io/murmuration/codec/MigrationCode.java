package io.murmuration.codec;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the bytecode of a migration shows, including the methods that it calls. It misses code that only a virtual call
 * or reflection reaches.
 *
 * @param hash the same for the same instructions, wherever they are in their source files
 * @param words the texts that may lead into its branches
 * @param takesSamples false if a made-up value could keep it in a loop, which nothing can interrupt, or if its results
 *     depend on the clock or the environment
 */
record MigrationCode(String hash, List<String> words, boolean takesSamples) {
    private static final int METHODS_MAX = 2_000;
    private static final int WORDS_MAX = 48;
    private static final String INITIALIZER = "<clinit>";

    private static final List<String> NOT_FOLLOWED = List.of(
            "java/",
            "[",
            "com/fasterxml/",
            "org/apache/pekko/",
            "org/apache/logging/",
            "org/slf4j/",
            "scala/",
            "kotlin/");

    /** Methods of the JDK that read the environment, or make a stream without an end. */
    private static final Set<String> UNPREDICTABLE = Set.of(
            "now", "currentTimeMillis", "getenv", "getProperty", "getDefault", "systemDefault", "iterate", "generate");

    /** A loop whose condition calls one of these ends with its collection or text. */
    private static final Set<String> BOUNDS = Set.of("hasNext", "size", "length", "find");

    static MigrationCode of(Class<?> migration) {
        Walk walk = new Walk(Objects.requireNonNull(migration.getClassLoader()));
        String name = migration.getName().replace('.', '/');
        for (Optional<ClassModel> each = walk.classOf(name); each.isPresent(); each = walk.parentOf(each.get())) {
            walk.open.addAll(each.get().methods());
        }
        boolean found = !walk.open.isEmpty();
        while (!walk.open.isEmpty() && walk.seen.size() < METHODS_MAX) {
            MethodModel method = walk.open.remove();
            if (walk.seen.add(method)) {
                method.code()
                        .ifPresent(code -> walk.read(code, method.methodName().equalsString(INITIALIZER)));
            }
        }
        return new MigrationCode(
                ClassPathDigest.hash(List.of(walk.text.toString())),
                walk.words.stream().limit(WORDS_MAX).toList(),
                found && walk.predictable && walk.open.isEmpty());
    }

    private static final class Walk {
        private final ClassLoader loader;
        private final Map<String, Optional<ClassModel>> classes = new HashMap<>();
        private final Deque<MethodModel> open = new ArrayDeque<>();
        private final Set<MethodModel> seen = new HashSet<>();
        private final Set<String> words = new TreeSet<>();
        private final StringBuilder text = new StringBuilder();
        private boolean predictable = true;

        Walk(ClassLoader loader) {
            this.loader = loader;
        }

        Optional<ClassModel> classOf(String name) {
            return NOT_FOLLOWED.stream().anyMatch(name::startsWith)
                    ? Optional.empty()
                    : classes.computeIfAbsent(name, this::parse);
        }

        private Optional<ClassModel> parse(String name) {
            try (InputStream in = loader.getResourceAsStream(name + ".class")) {
                return in == null
                        ? Optional.empty()
                        : Optional.of(ClassFile.of().parse(in.readAllBytes()));
            } catch (IOException | IllegalArgumentException unreadable) {
                predictable = false;
                return Optional.empty();
            }
        }

        Optional<ClassModel> parentOf(ClassModel type) {
            return type.superclass().flatMap(parent -> classOf(parent.asInternalName()));
        }

        /** A static initializer gets no made-up value, so only its constants and lambdas count. */
        void read(CodeModel code, boolean initializes) {
            List<Instruction> instructions = new ArrayList<>();
            Map<Label, Integer> places = new HashMap<>();
            for (CodeElement element : code) {
                if (element instanceof LabelTarget target) {
                    places.put(target.label(), instructions.size());
                } else if (element instanceof Instruction instruction
                        && (!initializes
                                || instruction instanceof ConstantInstruction
                                || instruction instanceof InvokeDynamicInstruction)) {
                    instructions.add(instruction);
                }
            }
            for (int at = 0; at < instructions.size(); at++) {
                Instruction instruction = instructions.get(at);
                text.append(describe(instruction, places)).append('\n');
                if (instruction instanceof BranchInstruction branch) {
                    int target = Objects.requireNonNull(places.get(branch.target()));
                    predictable &= target > at || isBounded(instructions, target);
                }
            }
        }

        /** Follows what the instruction uses. The text has no positions in the constant pool. */
        private String describe(Instruction instruction, Map<Label, Integer> places) {
            return switch (instruction) {
                case ConstantInstruction constant -> constant(constant.constantValue());
                case InvokeInstruction call ->
                    member(
                            call.owner().asInternalName(),
                            call.name().stringValue(),
                            call.type().stringValue());
                case FieldInstruction field ->
                    member(field.owner().asInternalName(), INITIALIZER, "()V")
                            + field.name().stringValue();
                case InvokeDynamicInstruction dynamic ->
                    dynamic.bootstrapArgs().stream()
                            .map(this::constant)
                            .toList()
                            .toString();
                case BranchInstruction branch -> branch.opcode() + " " + places.get(branch.target());
                case LookupSwitchInstruction choice -> cases(choice.cases(), places);
                case TableSwitchInstruction choice -> cases(choice.cases(), places);
                case LoadInstruction load -> "load " + load.slot();
                case StoreInstruction store -> "store " + store.slot();
                case IncrementInstruction step -> step.slot() + " += " + step.constant();
                default -> instruction.opcode().name();
            };
        }

        private static String cases(List<SwitchCase> cases, Map<Label, Integer> places) {
            return cases.stream()
                    .map(each -> each.caseValue() + " " + places.get(each.target()))
                    .toList()
                    .toString();
        }

        private String constant(ConstantDesc value) {
            if (value instanceof DirectMethodHandleDesc handle) {
                String owner = handle.owner().descriptorString();
                return member(owner.replaceFirst("^L(.*);$", "$1"), handle.methodName(), handle.lookupDescriptor());
            }
            if (value instanceof String word && word.matches("\\p{L}[\\p{L}\\p{N}_. -]{0,39}")) {
                words.add(word);
            }
            return String.valueOf(value);
        }

        private String member(String owner, String name, String type) {
            predictable &= !(owner.startsWith("java/") && UNPREDICTABLE.contains(name));
            for (Optional<ClassModel> each = classOf(owner); each.isPresent(); each = parentOf(each.get())) {
                each.get().methods().stream()
                        .filter(method -> method.methodName().equalsString(name)
                                && method.methodType().equalsString(type))
                        .forEach(open::add);
            }
            return owner + "." + name + type;
        }

        /** Reads the condition of the loop that begins here. A loop over an array has its length just before that. */
        private static boolean isBounded(List<Instruction> instructions, int start) {
            Stream<Instruction> condition =
                    instructions.stream().skip(start).takeWhile(each -> !(each instanceof BranchInstruction));
            return (start >= 4 && instructions.get(start - 4).opcode() == Opcode.ARRAYLENGTH)
                    || condition.anyMatch(each -> each.opcode() == Opcode.ARRAYLENGTH
                            || (each instanceof InvokeInstruction call
                                    && BOUNDS.contains(call.name().stringValue())));
        }
    }
}
