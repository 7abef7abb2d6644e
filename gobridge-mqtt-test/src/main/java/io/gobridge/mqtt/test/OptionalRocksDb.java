package io.gobridge.mqtt.test;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;

import com.hivemq.configuration.service.ConfigurationService;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.util.ClassUtils;

/**
 * Lets HiveMQ start without RocksDB's jar. The broker stores its data with Xodus, but
 * HiveMQ's settings class has two constants of a RocksDB type. So this class defines the
 * settings class itself, from bytecode with those constants removed.
 * <p>
 * Shipping a stub for that type, or one of RocksDB's smaller jars, is no alternative.
 * Either could shadow the RocksDB that an application uses itself, for example for Kafka
 * Streams.
 */
final class OptionalRocksDb {

	private static final String ROCKSDB = "Lorg/rocksdb/";

	private OptionalRocksDb() {
	}

	/**
	 * Defines HiveMQ's settings class without its RocksDB constants, unless RocksDB is
	 * present. Must be called before that class is first used.
	 */
	static void prepare() {
		// Lookup.defineClass needs a class from the same package as the settings class.
		Class<?> neighbor = ConfigurationService.class;
		if (ClassUtils.isPresent("org.rocksdb.CompressionType", neighbor.getClassLoader())) {
			return;
		}
		try (InputStream settings = neighbor.getResourceAsStream("InternalConfigurations.class")) {
			ClassWriter writer = new ClassWriter(0);
			new ClassReader(settings).accept(new WithoutConstants(writer), 0);
			MethodHandles.privateLookupIn(neighbor, MethodHandles.lookup()).defineClass(writer.toByteArray());
		}
		catch (LinkageError ex) {
			// After a restart by DevTools, HiveMQ's class loader still has the settings
			// class.
			LoggerFactory.getLogger(OptionalRocksDb.class).debug("HiveMQ's settings are already defined", ex);
		}
		catch (IOException | IllegalAccessException ex) {
			throw new IllegalStateException(
					"HiveMQ cannot start without RocksDB here. Add the dependency org.rocksdb:rocksdbjni", ex);
		}
	}

	private static final class WithoutConstants extends ClassVisitor {

		WithoutConstants(ClassVisitor next) {
			super(SpringAsmInfo.ASM_VERSION, next);
		}

		@Override
		public @Nullable FieldVisitor visitField(int access, String name, String descriptor, @Nullable String signature,
				@Nullable Object value) {
			return descriptor.startsWith(ROCKSDB) ? null : super.visitField(access, name, descriptor, signature, value);
		}

		@Override
		public MethodVisitor visitMethod(int access, String name, String descriptor, @Nullable String signature,
				String @Nullable [] exceptions) {
			return new MethodVisitor(this.api, super.visitMethod(access, name, descriptor, signature, exceptions)) {

				@Override
				public void visitFieldInsn(int opcode, String owner, String field, String type) {
					// Drops both the read of a RocksDB constant and the assignment that
					// follows it, which keeps the stack balanced.
					if (!type.startsWith(ROCKSDB)) {
						super.visitFieldInsn(opcode, owner, field, type);
					}
				}

			};
		}

	}

}
