# Adapts copies of the earlier writers to 36cca5e2, after 5448114b.sed.
s/ReflectionTestUtils.invokeMethod(context.getBean(ProvidedBacklogs.class), "check")/ReflectionTestUtils.invokeMethod(context.getBean(io.gobridge.mqtt.engine.inventory.UnclaimedRecordsReporter.class), "watchOnce")/
