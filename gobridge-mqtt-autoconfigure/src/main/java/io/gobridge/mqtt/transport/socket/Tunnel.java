package io.gobridge.mqtt.transport.socket;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Asks a proxy to connect a socket through to the broker. The proxy gets the broker's
 * name and resolves it. The JDK's own proxy support is not used. It takes credentials
 * only from the JVM's single {@link java.net.Authenticator}, so sessions could not have
 * different credentials.
 */
public sealed interface Tunnel permits HttpTunnel, SocksTunnel {

	ProxyServer proxy();

	/**
	 * Does the handshake, and reads no byte beyond it.
	 * @param input the input of a socket that is connected to the proxy
	 * @param output its output
	 * @throws ProxyException if the proxy refuses
	 * @throws IOException if the socket fails
	 */
	void open(InputStream input, OutputStream output) throws IOException;

}
