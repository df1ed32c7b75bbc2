# Health checks for Argo CD: kubectl patch configmap argocd-cm --namespace argocd --patch-file health.yaml
data:
  resource.customizations.health.example.com_Mysql: |
    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local function holds(name)
      return conditions[name] ~= nil and conditions[name].status == "True"
    end
    local ready = conditions.Ready
    if ready == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator." }
    end
    if holds("Ready") then
      return { status = "Healthy", message = ready.message }
    end
    if ready.reason == "Paused" then
      return { status = "Suspended", message = ready.message }
    end
    -- a rolling update lacks a member, and must not fail the sync for that
    if holds("Degraded") and not holds("Progressing") then
      return { status = "Degraded", message = conditions.Degraded.message }
    end
    return { status = "Progressing", message = ready.message }
  resource.customizations.health.example.com_MysqlDatabase: |
    local status = obj.status or {}
    local ready = nil
    for _, condition in ipairs(status.conditions or {}) do
      if condition.type == "Ready" then
        ready = condition
      end
    end
    if ready == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator." }
    end
    if ready.status == "True" then
      return { status = "Healthy", message = ready.message }
    end
    -- the Mysql, its consent or a password may come later, and must not fail the sync
    local failed = { NameTaken = true, DropRefused = true, QuotaExceeded = true, SecretFailed = true, Refused = true, DefinerMissing = true, UserLocked = true }
    if failed[ready.reason] then
      return { status = "Degraded", message = ready.message }
    end
    return { status = "Progressing", message = ready.message }
  resource.customizations.health.example.com_MysqlSource: |
    local status = obj.status or {}
    local ready = nil
    for _, condition in ipairs(status.conditions or {}) do
      if condition.type == "Ready" then
        ready = condition
      end
    end
    if ready == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator." }
    end
    if ready.status == "True" then
      return { status = "Healthy", message = ready.message }
    end
    -- the Mysql or the sink may come later, and must not fail the sync
    local waiting = { Starting = true, Connecting = true, MysqlNotFound = true, MysqlNotPrepared = true, SinkNotFound = true }
    if waiting[ready.reason] then
      return { status = "Progressing", message = ready.message }
    end
    return { status = "Degraded", message = ready.message }
