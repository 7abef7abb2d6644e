# One durable session. In an update, the new pod stands by on the volume of the old one and then takes over.
apiVersion: v1
kind: ConfigMap
metadata:
  name: telemetry
data:
  application.properties: |
    gobridge.mqtt.url=mqtts://broker.example.org
    gobridge.mqtt.username=telemetry
    gobridge.mqtt.client-id=telemetry
    gobridge.mqtt.store.path=/data
    management.server.port=8081
    management.endpoints.web.exposure.include=health,prometheus,mqtt,mqttdeadletters
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: telemetry
spec:
  # A local or block volume, not a network file system.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: telemetry
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: telemetry
  template:
    metadata:
      labels:
        app: telemetry
    spec:
      # The drain timeout, up to 30 s for the requests of the web server, and 25 s to hand over.
      terminationGracePeriodSeconds: 80
      # The new pod joins the old one on its node. The first pod may start on any node.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: telemetry
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
        # Makes the volume writable for the application.
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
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
        - name: data
          persistentVolumeClaim:
            claimName: telemetry
        - name: tmp
          emptyDir: {}
