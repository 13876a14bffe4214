# Alerts for Prometheus. Each names the harm for the auctions, and the first step of an operator.
# severity: critical - bids are lost to the sellers now; warning - they will be, if nothing is done.

groups:
  - name: gavel
    rules:
      - alert: GavelDown
        expr: gavel_health_state == 2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'Creating, bidding or closing fails at {{ $labels.instance }}'
          description: The verdict of this gateway is "down".
          action: Run gavel status, or open the page Status. Both list the problems.

      - alert: GavelDegraded
        expr: max by (job) (gavel_health_state) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Bidding works, but something needs attention
          description: A node, a coordinator or a service is lost, or mail, cards or backups have a problem.
          action: Run gavel status, or open the page Status. Both list the problems.

      - alert: GavelTakesNoBids
        expr: sum by (job) (gavel_log_writable) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Nobody can bid
          description: No machine accepts new entries of the log. Bids get status 503.
          action: >-
            Read the log of the auction service: it names the reason. If the disk is full, free some
            space. In a cluster, start machines until a majority runs.

      - alert: GavelServiceDown
        expr: up{job="gavel"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: Prometheus cannot read the metrics of this port.
          action: >-
            Open /readyz of this port. If it answers, read the error on the page /targets of Prometheus:
            after 401, make a new token. Else start the service; the end of its log has the reason.

      - alert: GavelRestarts
        expr: changes(process_start_time_seconds{job="gavel"}[15m]) > 2
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} ends again and again'
          description: The process has started {{ $value }} times in 15 minutes.
          action: Search its log for "critical", the last line before each end.

      - alert: GavelRequestsFail
        expr: >-
          sum by (job, service) (rate(gavel_http_requests_total{status=~"5..",route!="/readyz"}[5m]))
          / sum by (job, service) (rate(gavel_http_requests_total[5m])) > 0.02
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Requests to {{ $labels.service }} fail'
          description: '{{ $value | humanizePercentage }} of its answers have a status of 500 or higher.'
          action: Search its log for lines of the level warning and above, which name the requests.

      - alert: GavelDiskFillsUp
        expr: gavel_disk_free_bytes / gavel_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of {{ $labels.database }} on {{ $labels.instance }} is almost full'
          description: >-
            {{ $value | humanizePercentage }} of the disk are free. Nobody can bid when it is full.
          action: Free some space, or move the data folder to a larger disk.

      - alert: GavelDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(gavel_log_flush_duration_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of {{ $labels.instance }} is slow'
          description: >-
            One of a hundred writes to the log takes longer than {{ $value | humanizeDuration }}. Each
            bid waits for such a write.
          action: Look for other programs that use this disk, such as a backup. Check its health.

      - alert: GavelMachineBehind
        expr: gavel_raft_follower_connected == 0 or gavel_raft_follower_lag_entries > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Machine {{ $labels.node }} of the cluster lacks entries of the log'
          description: >-
            The auctions continue, but the cluster survives the loss of fewer machines than it should.
          action: >-
            Start this machine, or repair its network. If it is lost for ever, remove it from the
            cluster and let another one join (docs/operators/cluster.md).

      - alert: GavelShowsOldPrices
        expr: gavel_feed_connected == 0 or gavel_feed_lag_entries > 1000
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The {{ $labels.service }} on {{ $labels.instance }} does not know the newest bids'
          description: It cannot read the events of the auction service, or not fast enough.
          action: Check that the auction service runs and that AUCTION_SERVICE_URL leads to it.

      - alert: GavelNoRoomForVisitors
        expr: >-
          gavel_stream_subscribers / gavel_stream_max_subscribers > 0.9
          or process_open_fds{job="gavel"} / process_max_fds > 0.9
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} can soon serve no further visitors'
          description: '{{ $value | humanizePercentage }} of its event streams or open files are in use.'
          action: Raise SSE_MAX_SUBSCRIBERS and the limit of open files, or start another gateway.

      - alert: GavelWebhooksWait
        expr: gavel_webhook_notices_pending > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Winners and sellers may not be informed
          description: '{{ $value }} messages wait because their webhooks do not accept them.'
          action: GET /api/webhooks shows which webhook fails. Repair its server, or delete the webhook.

      - alert: GavelMailsWait
        expr: gavel_outbox_oldest_mail_seconds > 900 or gavel_outbox_mails_failed > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Winners may get no mail
          description: Mails about lots have waited for a quarter of an hour, or were refused.
          action: The page Mails shows the mail server's reason. Repair that, and send them again.

      - alert: GavelMailServerFails
        expr: gavel_mail_server_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The mail server takes no mails from {{ $labels.instance }}'
          description: Guests cannot sign in by e-mail.
          action: Send a test mail on the page Mails, and read the server's answer. Check MAIL_URL.

      - alert: GavelCardsFail
        expr: gavel_cards_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Calls from {{ $labels.instance }} to Stripe fail'
          description: Guests may be unable to pay by card, or payments and refunds may wait.
          action: Read Stripe's message on the checkout's page Credits. Repair the key, and test it there.

      - alert: GavelBackupFailing
        expr: gavel_backup_failing == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The scheduled backups or their off-site copies fail
          description: The last good backup stays, but it lacks everything that has happened since.
          action: Open the page Setup of the dashboard, which names the cause.

      - alert: GavelOffSiteCopyBehind
        expr: max by (job) (gavel_off_site_uncopied_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The off-site copy lacks the last {{ $value | humanizeDuration }}'
          description: If the server is lost now, so are the bids and payments of that time.
          action: >-
            Open the page Setup, which shows a failure or a pause. If BACKUP_INTERVAL_SECONDS is above
            600, raise the limit of this alert.

      - alert: GavelBackupOld
        expr: time() - max by (job) (gavel_last_backup_timestamp_seconds) > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: There is no backup of the last day
          description: If all disks are lost, so are the bids, people and pictures since the last backup.
          action: Run gavel backup, and read its error if it fails. Set BACKUP_DIR, or use a timer.
