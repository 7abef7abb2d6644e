package io.gobridge.mqtt.benchmarks;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;

import javax.net.SocketFactory;

/**
 * Sockets that report their traffic. A proxy would see the same, but would take a large
 * share of the processors that are measured.
 */
abstract class ObservedSockets extends SocketFactory {

	/** Creates the observer of one socket. */
	abstract Observer observer();

	@Override
	public final Socket createSocket() {
		Observer observer = observer();
		return new Socket() {

			@Override
			public InputStream getInputStream() throws IOException {
				return new FilterInputStream(super.getInputStream()) {

					@Override
					public int read(byte[] bytes, int from, int length) throws IOException {
						int read = this.in.read(bytes, from, length);
						observer.received();
						return read;
					}

				};
			}

			@Override
			public OutputStream getOutputStream() throws IOException {
				return new FilterOutputStream(super.getOutputStream()) {

					@Override
					public void write(int value) throws IOException {
						write(new byte[] { (byte) value });
					}

					@Override
					public void write(byte[] bytes, int from, int length) throws IOException {
						observer.sending(bytes, from, length);
						this.out.write(bytes, from, length);
					}

				};
			}

		};
	}

	@Override
	public final Socket createSocket(String host, int port) {
		throw new UnsupportedOperationException();
	}

	@Override
	public final Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
		throw new UnsupportedOperationException();
	}

	@Override
	public final Socket createSocket(InetAddress host, int port) {
		throw new UnsupportedOperationException();
	}

	@Override
	public final Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
		throw new UnsupportedOperationException();
	}

	interface Observer {

		void sending(byte[] bytes, int from, int length);

		default void received() {
		}

	}

}
