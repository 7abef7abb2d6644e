# One durable session for each pod, which comes back under the same name and with the same volume.
apiVersion: v1
kind: ConfigMap
metadata:
  name: telemetry
data:
  application.properties: |
    gobridge.mqtt.url=mqtts://broker.example.org
    gobridge.mqtt.username=telemetry
    gobridge.mqtt.client-id=telemetry
    # The pod is telemetry-0 after a restart too.
    gobridge.mqtt.client-id-suffix=hostname
    gobridge.mqtt.assert-stable-identity=true
    gobridge.mqtt.store.path=/data
    management.server.port=8081
    management.endpoints.web.exposure.include=health,prometheus,mqtt,mqttdeadletters
---
# A StatefulSet needs one, and the host names resolve through it.
apiVersion: v1
kind: Service
metadata:
  name: telemetry
spec:
  clusterIP: None
  selector:
    app: telemetry
  ports:
    - name: http
      port: 8080
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: telemetry
spec:
  serviceName: telemetry
  # More than one share the work only through shared subscriptions.
  replicas: 1
  selector:
    matchLabels:
      app: telemetry
  template:
    metadata:
      labels:
        app: telemetry
    spec:
      # The drain timeout, up to 30 s for the requests of the web server, and 25 s to end the session.
      terminationGracePeriodSeconds: 80
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
        # Makes the volume writable for the application.
        fsGroup: 1000
      containers:
        - name: telemetry
          image: registry.example.org/telemetry:1.0.0
          env:
            - name: SPRING_CONFIG_ADDITIONALLOCATION
              value: file:/config/
            - name: GOBRIDGE_MQTT_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: telemetry
                  key: password
          ports:
            - name: http
              containerPort: 8080
            - name: management
              containerPort: 8081
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: management
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            # A store that is not on the volume fails at the first start, not at the second deployment.
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: config
              mountPath: /config
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: telemetry
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 2Gi
