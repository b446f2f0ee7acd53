from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True

    operations = (
        migrations.CreateModel(
            name='OutboxRow',
            fields=[
                ('position', models.BigAutoField(primary_key=True, serialize=False)),
                ('id', models.CharField(max_length=24, unique=True)),
                ('queue', models.CharField(max_length=255)),
                ('request', models.TextField()),
                ('due_at', models.FloatField()),
                ('refusal', models.TextField(blank=True)),
                ('duplicate_of', models.CharField(blank=True, max_length=24)),
                ('names', models.TextField(blank=True)),
            ],
            options={
                'db_table': 'gomq_outbox',
                'indexes': [models.Index(fields=['due_at'], name='gomq_outbox_due')],
            },
        ),
    )
